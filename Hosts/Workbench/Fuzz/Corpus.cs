using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz;

/// <summary>An input of a target. Its text is the target's name, a space and the input in base64.</summary>
internal sealed record CorpusInput(string Target, byte[] Bytes)
{
    public override string ToString() => $"{Target} {Convert.ToBase64String(Bytes)}".TrimEnd();
}

/// <summary>Text files with one input per line. Specs/Workbench/Fuzz/corpus.txt is the one that the specs replay.</summary>
internal static class Corpus
{
    /// <exception cref="CommandException">The file can't be read, or a line is invalid.</exception>
    public static IReadOnlyList<CorpusInput> Read(string file)
    {
        try
        {
            return [.. File.ReadLines(file).Select(line => line.Split(' ', 2)).Select(parts => new CorpusInput(
                parts[0], parts.Length == 1 ? [] : Convert.FromBase64String(parts[1])))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            var problem = e is FormatException
                ? "each line must be the name of a target, a space and an input in base64"
                : e.Message;
            throw new CommandException($"{file}: {problem}", ExitCode.Failure, e);
        }
    }

    /// <summary>Writes inputs to a file, whose folder is created if necessary.</summary>
    /// <exception cref="CommandException">The file can't be written.</exception>
    public static void Write(string file, FileMode mode, IEnumerable<CorpusInput> inputs)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!);
            using var writer =
                new StreamWriter(file, new FileStreamOptions { Mode = mode, Access = FileAccess.Write }) { NewLine = "\n" };
            foreach (var input in inputs)
                writer.WriteLine(input);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"{file}: {e.Message}", ExitCode.Failure, e);
        }
    }

    /// <summary>
    /// Chooses from discovered inputs those that show behaviour which the known ones don't. Inputs that show much come first, so
    /// that few are chosen.
    /// </summary>
    public static IReadOnlyList<CorpusInput> ChooseNew(
        FuzzTarget target, IEnumerable<byte[]> known, IEnumerable<byte[]> discovered)
    {
        var trail = new FuzzTrail();
        foreach (var input in known)
            _ = target.Check(input, trail);
        return [.. discovered.OrderByDescending(input => NewBehaviours(input, new FuzzTrail())).ThenBy(input => input.Length)
            .Where(input => NewBehaviours(input, trail) > 0).Select(input => new CorpusInput(target.Name, input))];

        int NewBehaviours(byte[] input, FuzzTrail seen)
        {
            var before = seen.Behaviours;
            return target.Check(input, seen) is null ? seen.Behaviours - before : 0;
        }
    }
}

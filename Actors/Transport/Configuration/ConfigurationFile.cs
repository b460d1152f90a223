namespace ActorUdp.Configuration;

/// <summary>Reads configuration files. Thread-safe.</summary>
public static class ConfigurationFile
{
    private const int MaximumIncludeDepth = 16;
    private const int MaximumSize = 16 << 20;

    /// <summary>
    /// Reads a HOCON file and the files that it includes. Paths in <c>include "name"</c> are relative to the including file.
    /// </summary>
    /// <param name="path">The path of the file, which is in UTF-8, or in UTF-16 with a byte-order mark.</param>
    /// <exception cref="ConfigurationException">
    /// The file, or an included one, can't be read or is not HOCON. Included files must exist, because a missing one is probably
    /// a misspelt name.
    /// </exception>
    public static Config Load(string path) => Load(path, null, _ => { });

    /// <summary>Like the public overload.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="text">Its text. Null: it is read from the file.</param>
    /// <param name="onText">Receives the text of this file, and of each one that it includes.</param>
    internal static Config Load(string path, string? text, Action<FileText> onText)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        var config = Parse(Path.GetFullPath(path), text, 0, ConfigurationFactory.ParseString, onText);
        return !config.IsEmpty && Substitutions.FindProblem(config.Root) is { } problem
            ? throw new ConfigurationException($"{Path.GetFullPath(path)}: {problem}")
            : config;
    }

    /// <summary>Reads the text of a file.</summary>
    /// <exception cref="IOException">
    /// The file doesn't exist, can't be read, or contains no text. The message says which.
    /// </exception>
    internal static string ReadText(string path)
    {
        try
        {
            if (Directory.Exists(path))
                throw new IOException("this is a folder. Name a file in it");
            using var file = File.OpenRead(path);
            return ReadText(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new IOException("there is no such file", e);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException("this user has no permission to read the file", e);
        }
    }

    /// <summary>Like the other overload, for standard input.</summary>
    internal static string ReadText(Stream stream)
    {
        // Pipes and devices have no length, and may never end.
        var bytes = new byte[MaximumSize + 1];
        var size = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        if (size > MaximumSize)
            throw new IOException($"it is larger than {SettingUnits.Format(MaximumSize)}, so it is no configuration");
        using var reader = new StreamReader(new MemoryStream(bytes, 0, size));
        var text = reader.ReadToEnd();
        if (text.Contains('\0'))
            throw new IOException("this is a binary file, or this is UTF-16 without a byte-order mark. Save the text as UTF-8");
        return text;
    }

    private static T Parse<T>(
        string path, string? text, int depth, Func<string, Func<string, HoconRoot>, T> parse, Action<FileText> onText)
    {
        if (depth > MaximumIncludeDepth)
        {
            throw new IncludeException(
                $"{path}: includes are nested deeper than {MaximumIncludeDepth}; does a file include itself?", null);
        }
        var directory = Path.GetDirectoryName(path) ?? path;
        try
        {
            var content = new FileText(path, text ?? ReadText(path));
            onText(content);
            return content.IsReadable ? parse(content.Text, Include) : throw new IOException(content.Problems[^1].Message);
        }
        catch (IncludeException)
        {
            throw;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Akka's parser has no exception type of its own.
            const string Unresolved = "Unresolved substitution: ";
            var reason = e.Message.StartsWith(Unresolved, StringComparison.Ordinal)
                ? $"${{{e.Message[Unresolved.Length..]}}} isn't set in this file. Akka.NET doesn't read environment variables"
                : e.Message;
            throw depth == 0 ? new ConfigurationException($"{path}: {reason}", e) : new IncludeException($"{path}: {reason}", e);
        }

        HoconRoot Include(string name) => Parse(Path.GetFullPath(name, directory), null, depth + 1, Parser.Parse, onText);
    }

    // Marks errors of included files, so that the including files don't wrap them again.
    private sealed class IncludeException(string message, Exception? cause) : ConfigurationException(message, cause!);
}

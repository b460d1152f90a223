using ActorUdp.TestKit.Rewriter;

// The first file lists the project's references. In the folder, files.txt lists its output.
if (args is not [var referenceList, var cacheFolder])
{
    Console.Error.WriteLine("The build of a test project runs this program. Set ActorUdpVirtualClock to true there.");
    return 2;
}

var output = File.ReadLines(Path.Combine(cacheFolder, "files.txt")).Distinct();
string[] assemblies = [.. output.Where(path => path.EndsWith(".dll", StringComparison.OrdinalIgnoreCase) && File.Exists(path))];
if (assemblies.FirstOrDefault(path => Path.GetFileName(path) == "ActorUdp.TestKit.dll") is not { } testKit)
{
    Console.WriteLine(
        "error ACTORUDP002: The virtual clock needs ActorUdp.TestKit.dll in the project's output, but it isn't there.");
    return 1;
}

string[] folders = [.. assemblies.Concat(File.ReadLines(referenceList)).Select(path => Path.GetDirectoryName(path)!).Distinct()];
var cache = new ResultCache(cacheFolder, [testKit, typeof(ResultCache).Assembly.Location]);
Parallel.ForEach(assemblies.Where(Exclusions.Allows), path =>
{
    try
    {
        cache.Replace(path, target => AssemblyRewriter.TryRewrite(path, target, testKit, folders));
    }
    catch (Exception e) when (e is not (IOException or UnauthorizedAccessException))
    {
        Console.WriteLine(
            $"warning ACTORUDP003: {Path.GetFileName(path)} can't be rewritten, and keeps the real clock: {e.Message}");
    }
    catch (Exception e)
    {
        Console.WriteLine($"error ACTORUDP002: {path} can't be replaced: {e.Message}");
        Environment.ExitCode = 1;
    }
});
cache.RemoveUnused();
return Environment.ExitCode;

namespace ActorUdp.Harness;

/// <summary>The clone from which this program was built.</summary>
public static class Repository
{
    /// <exception cref="ToolException">The program isn't inside a clone.</exception>
    public static string Folder => field ??= Find();

    private static string Find()
    {
        for (var folder = AppContext.BaseDirectory; folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (File.Exists(Path.Combine(folder, "ActorUdp.sln")))
                return folder;
        }
        throw new ToolException($"{AppContext.BaseDirectory} isn't inside a clone of ActorUdp");
    }
}

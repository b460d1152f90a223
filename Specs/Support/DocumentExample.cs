namespace ActorUdp.Specs;

/// <summary>Examples of the documents that specs compile and run. They are equal to the letter.</summary>
public static class DocumentExample
{
    /// <summary>
    /// Returns the code between the lines <c>// &lt;name&gt;</c> and <c>// &lt;/name&gt;</c>, without their indentation.
    /// </summary>
    /// <param name="file">The path of the file below the folder Specs.</param>
    /// <param name="name">The name.</param>
    public static string Read(string file, string name)
    {
        var lines = File.ReadAllLines(Path.Combine(Readme.Repository, "Specs", file));
        var start = Array.FindIndex(lines, line => line.Trim() == $"// <{name}>");
        var end = Array.FindIndex(lines, line => line.Trim() == $"// </{name}>");
        var indentation = lines[start].IndexOf('/');
        return string.Join('\n', lines[(start + 1)..end].Select(line => line.Length > indentation ? line[indentation..] : ""))
            .Trim('\n');
    }

    /// <summary>Fails if a document doesn't contain the code as the end of a block.</summary>
    /// <param name="document">The path of the file below the folder docs.</param>
    /// <param name="code">The code.</param>
    /// <param name="before">What precedes it. By default, it is the whole block.</param>
    public static void AssertIn(string document, string code, string before = "```csharp\n") => Assert.Contains(
        $"{before}{code}\n```",
        File.ReadAllText(Path.Combine(Readme.Repository, "docs", document)).ReplaceLineEndings("\n"),
        StringComparison.Ordinal);
}

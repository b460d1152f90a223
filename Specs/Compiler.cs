using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace ActorUdp.Specs;

/// <summary>Compiles code as a new project does.</summary>
/// <param name="references">A file with the path of each referenced assembly.</param>
public sealed class Compiler(string references)
{
    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Net.Http.Json;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private readonly MetadataReference[] _references =
        [.. File.ReadLines(references).Select(path => MetadataReference.CreateFromFile(path))];

    /// <returns>The assembly, if there are no errors.</returns>
    public (byte[]? Assembly, string Errors) Compile(bool isProgram, params string[] files)
    {
        var options = new CSharpCompilationOptions(
            isProgram ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary,
            nullableContextOptions: NullableContextOptions.Enable);
        var trees = files.Append(ImplicitUsings)
            .Select(file => CSharpSyntaxTree.ParseText(file, new CSharpParseOptions(LanguageVersion.Latest)));
        using var assembly = new MemoryStream();
        var result = CSharpCompilation.Create("Program", trees, _references, options).Emit(assembly);
        var errors = result.Diagnostics.Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
        return (result.Success ? assembly.ToArray() : null, string.Join('\n', errors));
    }
}

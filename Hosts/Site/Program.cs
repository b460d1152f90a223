using System.Diagnostics;
using ActorUdp.Site;

const string Docfx = "docfx@2.81.0";

if (args is not ([] or ["--serve"]))
{
    Console.Error.WriteLine("Usage: dotnet run --project Hosts/Site [-- --serve]. It builds the site in artifacts/site/html.");
    return 2;
}

var repository = AppContext.BaseDirectory;
while (!File.Exists(Path.Combine(repository, "ActorUdp.sln")))
    repository = Path.GetDirectoryName(repository)!;
var folder = Path.Combine(repository, "artifacts", "site");
if (Directory.Exists(folder))
    Directory.Delete(folder, recursive: true);

var pages = new Pages(repository, Path.Combine(folder, "pages"));
pages.Add("README.md");
Menus.Write(pages);
var settings = Path.Combine(folder, "docfx.json");
File.Copy(Path.Combine(AppContext.BaseDirectory, "docfx.json"), settings);

using var docfx = Process.Start("dotnet", ["tool", "exec", Docfx, "--yes", "--", settings, "--warningsAsErrors", .. args]);
docfx.WaitForExit();
if (docfx.ExitCode == 0)
    Console.WriteLine($"The site is in {Path.Combine(folder, "html")}.");
return docfx.ExitCode;

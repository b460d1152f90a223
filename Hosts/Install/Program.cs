using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using ActorUdp.Install;

const int WrongUsage = 2;
const string Description =
    "Builds the packages into the folder actorudp-packages of your solution, adds that to nuget.config, and adds packages to a "
    + "project. Run it again to upgrade. If the project can't be restored afterwards, nothing is changed.";

var project = new Argument<string>("PROJECT") { Description = "A project file, or a folder with one." };
var packages = new Argument<string[]>("PACKAGE")
{
    Description =
        "Further packages. The main one is ActorUdp.Hosting, or ActorUdp.Remote if the project has Akka without Hosting.",
    Arity = ArgumentArity.ZeroOrMore,
};
var from = new Option<DirectoryInfo>("--from")
{
    Description = "Takes the packages that `actorudp pack FOLDER` has built.",
    HelpName = "FOLDER",
};
var install = new Command("install", Description) { project, packages, from };
install.Validators.Add(result =>
{
    // The parser takes an unknown option for an argument.
    var words = result.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
    foreach (var unknown in words.Where(word => word.Value.StartsWith('-')))
        result.AddError($"Unknown option '{unknown}'.");
});
install.SetAction(parsed =>
{
    try
    {
        var installation = new Installation(UserProject.At(parsed.GetRequiredValue(project)), Console.Out);
        installation.Run(parsed.GetValue(packages) ?? [], parsed.GetValue(from)?.FullName);
        return 0;
    }
    catch (Exception e) when (e is InstallException or IOException or UnauthorizedAccessException)
    {
        Console.Error.WriteLine($"actorudp: {e.Message}");
        return 1;
    }
});

var line = new Command("actorudp") { new HelpOption(), install }.Parse(args);
var exitCode = line.Invoke();
return line.Action is ParseErrorAction ? WrongUsage : exitCode;

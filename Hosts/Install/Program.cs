using ActorUdp.Install;

const string Usage = """
    Usage: actorudp install PROJECT [PACKAGE…] [--from FOLDER]

    Builds the packages into the folder actorudp-packages of your solution, adds that to nuget.config, and adds packages to a
    project. Run it again to upgrade. If the project can't be restored afterwards, nothing is changed.

      PROJECT        A project file, or a folder with one.
      PACKAGE        Further packages. The main one is ActorUdp.Hosting,
                     or ActorUdp.Remote if the project has Akka without Hosting.
      --from FOLDER  Takes the packages that `actorudp pack FOLDER` has built.
    """;

// The first argument is the verb.
var arguments = args.Skip(1).ToList();
string? from = null;
if (arguments.IndexOf("--from") is >= 0 and var at && at + 1 < arguments.Count)
{
    from = arguments[at + 1];
    arguments.RemoveRange(at, 2);
}
if (arguments is [] || arguments.Exists(argument => argument.StartsWith('-')))
{
    var isHelp = arguments is ["--help" or "-h"];
    (isHelp ? Console.Out : Console.Error).WriteLine(Usage);
    return isHelp ? 0 : 2;
}
try
{
    new Installation(UserProject.At(arguments[0]), Console.Out).Run(arguments[1..], from);
    return 0;
}
catch (Exception e) when (e is InstallException or IOException or UnauthorizedAccessException)
{
    Console.Error.WriteLine($"actorudp: {e.Message}");
    return 1;
}

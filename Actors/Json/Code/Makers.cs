using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>Tells the types of libraries from those of the application. A namespace doesn't show that. Thread-safe.</summary>
internal static class Makers
{
    /// <summary>The company in the attributes of Akka's assemblies.</summary>
    public const string CompanyOfAkka = "Akka.NET Team";

    private static readonly ConditionalWeakTable<Assembly, object> _isOfDotNet = [];
    private static readonly ConditionalWeakTable<Assembly, object> _isOfAkka = [];

    // .NET signs its assemblies with several keys. The start of a node needn't load them.
    private static string[] KeysOfDotNet => field ??=
        [KeyOf(typeof(object).Assembly), KeyOf(typeof(Stack<>).Assembly), KeyOf(typeof(System.Text.Json.JsonElement).Assembly)];

    /// <summary>Whether a type is a part of .NET, or of F#'s core library, which has one of its keys.</summary>
    public static bool IsOfDotNet(Type type) =>
        (bool)_isOfDotNet.GetOrAdd(type.Assembly, static assembly => KeysOfDotNet.Contains(KeyOf(assembly)));

    /// <summary>Whether a type is one of Akka's. An application may have a name that begins with "Akka.", too.</summary>
    public static bool IsOfAkka(Type type) => type.Assembly.FullName is ['A', 'k', 'k', 'a', '.' or ',', ..]
        && (bool)_isOfAkka.GetOrAdd(
            type.Assembly, static assembly => assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company == CompanyOfAkka);

    public static bool IsOfNewtonsoft(Type type) => type.Assembly == typeof(JsonConvert).Assembly;

    /// <summary>Whether Newtonsoft has made a function. The methods that it generates belong to no type.</summary>
    public static bool IsOfNewtonsoft(Delegate function) => function.Method.DeclaringType is not { } type || IsOfNewtonsoft(type);

    private static string KeyOf(Assembly assembly) => Convert.ToHexString(assembly.GetName().GetPublicKeyToken() ?? []);
}

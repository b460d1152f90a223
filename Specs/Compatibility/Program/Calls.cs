using System.Reflection;
using System.Runtime.CompilerServices;

namespace ActorUdp.Compatibility;

/// <summary>
/// <c>calls</c>: prints a program that calls each public method of ActorUdp, once with all arguments and once without optional
/// ones. A later version that makes such a call ambiguous doesn't compile it.
/// </summary>
internal static class Calls
{
    private static readonly string[] _assemblies =
    [
        "ActorUdp", "ActorUdp.Protocol", "ActorUdp.Remote", "ActorUdp.Hosting",
        "ActorUdp.Hyperion", "ActorUdp.Dashboard", "ActorUdp.Consensus",
        "ActorUdp.TestKit", "ActorUdp.Simulation",
        "ActorUdp.FastMessages",
    ];

    public static int Run()
    {
        Type[] types = [.. _assemblies.SelectMany(name => Assembly.Load(name).GetExportedTypes()).Where(type =>
            !type.IsSubclassOf(typeof(Delegate)))];
        MethodBase[] methods =
        [
            .. types.SelectMany(type =>
                type.GetMembers(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly))
                .OfType<MethodBase>()
                .Where(IsCallable),
        ];
        // Extension methods are found in all of these.
        var namespaces = types
            .Concat(methods.SelectMany(method => method.GetParameters()).Select(parameter => parameter.ParameterType))
            .Where(type => !type.IsByRef)
            .Select(type => type.Namespace!)
            .Append("Microsoft.AspNetCore.Builder")
            .Append("Microsoft.Extensions.DependencyInjection");
        foreach (var name in namespaces.Distinct().Order())
            Console.WriteLine($"using {name};");
        Console.WriteLine("#pragma warning disable\nstatic class GeneratedCalls\n{");
        for (var i = 0; i < methods.Length; i++)
        {
            var parameters = methods[i].GetParameters();
            Console.WriteLine($"    static void Call{i}() => {Call(methods[i], parameters)};");
            ParameterInfo[] required = [.. parameters.Where(parameter => !IsOptional(parameter))];
            if (required.Length < parameters.Length && !IsAmbiguous(methods[i], required))
                Console.WriteLine($"    static void Call{i}Short() => {Call(methods[i], required)};");
        }
        Console.WriteLine("}");
        return 0;
    }

    /// <summary>
    /// <c>implementers</c>: prints an empty class for each public interface. Its errors name the required members.
    /// </summary>
    public static int PrintImplementers()
    {
        var types = _assemblies.SelectMany(name => Assembly.Load(name).GetExportedTypes());
        foreach (var type in types.Where(type => type is { IsInterface: true, IsGenericType: false }))
            Console.WriteLine($"class Own{type.Name} : {Name(type)};");
        return 0;
    }

    /// <summary>Operators, properties, events, and members that the compiler made or calls are left out.</summary>
    private static bool IsCallable(MethodBase method) =>
        !method.IsGenericMethod
        && !method.DeclaringType!.IsGenericType
        && (!method.IsSpecialName || method.IsConstructor)
        && !(method.IsConstructor && method.DeclaringType.IsAbstract)
        && !method.Name.Contains('<', StringComparison.Ordinal)
        && method.Name is not ("Finalize" or "Deconstruct")
        && method.GetCustomAttribute<ObsoleteAttribute>() is null
        && method.DeclaringType.GetCustomAttribute<ObsoleteAttribute>() is null;

    /// <summary>
    /// Whether not even the release compiles a call with these arguments, because several methods have optional ones.
    /// </summary>
    private static bool IsAmbiguous(MethodBase method, ParameterInfo[] required)
    {
        ParameterInfo[][] candidates =
        [
            .. method.DeclaringType!.GetMember(method.Name).OfType<MethodBase>().Select(other => other.GetParameters())
                .Where(other => Types(other.Where(parameter => !IsOptional(parameter))).SequenceEqual(Types(required))),
        ];
        return candidates.Length > 1 && candidates.All(other => other.Length > required.Length);

        static IEnumerable<Type> Types(IEnumerable<ParameterInfo> parameters) =>
            parameters.Select(parameter => parameter.ParameterType);
    }

    private static bool IsOptional(ParameterInfo parameter) =>
        parameter.IsOptional || parameter.GetCustomAttribute<ParamArrayAttribute>() is not null;

    private static string Call(MethodBase method, ParameterInfo[] parameters)
    {
        var type = Name(method.DeclaringType!);
        var arguments = parameters.Select(Argument);
        if (method.IsConstructor)
            return $"_ = new {type}({string.Join(", ", arguments)})";
        var isExtension = method.IsDefined(typeof(ExtensionAttribute), inherit: false);
        var target = isExtension ? arguments.First() : method.IsStatic ? type : $"default({type})!";
        return $"{target}.{method.Name}({string.Join(", ", arguments.Skip(isExtension ? 1 : 0))})";
    }

    private static string Argument(ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        return parameter.IsOut ? "out _" : $"default({Name(type.IsByRef ? type.GetElementType()! : type)})!";
    }

    private static string Name(Type type)
    {
        if (type.IsArray)
            return $"{Name(type.GetElementType()!)}[]";
        var name = "global::" + type.FullName!.Split('[')[0].Replace('+', '.');
        var arguments = type.GetGenericArguments();
        return arguments.Length == 0 ? name : $"{name.Split('`')[0]}<{string.Join(", ", arguments.Select(Name))}>";
    }
}

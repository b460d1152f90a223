using System.Reflection;

namespace ActorUdp.Specs.MultiProcess.ApplicationCode;

/// <summary>Finds what the public API of the packages accepts and may contain code of an application.</summary>
internal static class EntryPoints
{
    // Data, objects of Akka and .NET, and what is only used before the transport starts.
    private static readonly string[] _others =
    [
        "ActorPath", "ActorSystem", "ExtendedActorSystem", "IInternalActorRef", "IActorRefProvider", "Assembly", "Type",
        "IEnumerable`1", "IReadOnlyList`1", "TransportEvent", "PeerEvent", "IConfiguration", "IConfigurationSection",
        "IEndpointRouteBuilder", "IServiceCollection", "Action`1 of ActorUdpOptions", "Func`2 of UdpSettings",
    ];

    /// <summary>Each delegate, interface and abstract class, with the type and the member that accepts it.</summary>
    public static IEnumerable<string> All() =>
        from assembly in new[]
        {
            "ActorUdp", "ActorUdp.Remote", "ActorUdp.Consensus", "ActorUdp.FastMessages",
            "ActorUdp.Hosting", "ActorUdp.Dashboard",
        }
        from type in Assembly.Load(assembly).GetExportedTypes()
        where !typeof(Delegate).IsAssignableFrom(type)
        from member in type
            .GetMembers(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly)
            .OfType<MethodBase>()
        from accepted in member.GetParameters().Select(parameter => parameter.ParameterType).Concat(ConstraintsOf(member))
        let element = accepted.GetElementType() ?? accepted
        where typeof(Delegate).IsAssignableFrom(element) || element.IsAbstract
        let name = NameOf(element)
        where !_others.Contains(name)
        select $"{type.Name}.{member.Name.Replace("set_", "").Trim('.')}({name})";

    private static IEnumerable<Type> ConstraintsOf(MethodBase member) =>
        member.IsGenericMethod
            ? member.GetGenericArguments().SelectMany(argument => argument.GetGenericParameterConstraints())
            : [];

    // Delegates of .NET say little without their argument.
    private static string NameOf(Type type) =>
        type.IsGenericType && typeof(Delegate).IsAssignableFrom(type)
            ? $"{type.Name} of {type.GetGenericArguments()[0].Name}"
            : type.Name;
}

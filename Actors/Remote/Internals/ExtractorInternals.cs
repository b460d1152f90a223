using System.Reflection;
using System.Reflection.Emit;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// Lets a feature see which shard a region chooses for a message. Only Akka calls the application's extractor, because a further
/// call could disturb it, or have another result. Types are known by name, because the application may lack the package.
/// </summary>
internal static class ExtractorInternals
{
    private const string Sharding = AkkaEntry.Sharding;
    private const string Region = $"{Sharding}.ShardRegion";
    private const string Extractor = $"{Sharding}.IMessageExtractor";
    private const string ShardingEnvelope = $"{Sharding}.ShardingEnvelope";
    private const string HandOff = $"{Sharding}.ShardCoordinator+HandOff";
    private const string ShardHome = $"{Sharding}.ShardCoordinator+ShardHome";
    private const string InnerField = "Inner", ShardIdField = "ShardId";

    private static readonly Lazy<Type> _decorator = new(DefineDecorator);

    private static Type Interface => AkkaEntry.FindType(Extractor, Sharding)!;

    private static MethodInfo? ShardIdMethod => Interface.GetMethod("ShardId", [typeof(string), typeof(object)]);

    public static AkkaFeature Feature() => new(
        "The separation of shards",
        AkkaEntry.That($"an extractor among the arguments of {Region}", TakesExtractor, Sharding),
        AkkaEntry.That($"the method {Extractor}.ShardId", () => ShardIdMethod is not null && _decorator.Value.IsClass, Sharding),
        AkkaEntry.Member(ShardingEnvelope, "EntityId", Sharding),
        HandOffInternals.Field(HandOff, "Shard", typeof(string)),
        HandOffInternals.Field(ShardHome, "Shard", typeof(string)),

        // SlowSerializerSpec and ExtractorSpec fail without them.
        ShardInternals.Paths(),
        AkkaEntry.Later("a region that only forwards after a call of ShardId, or while it handles ShardHome", Sharding));

    /// <summary>Whether the actor is a shard region, or the proxy of one.</summary>
    public static bool IsRegion(Props props) => props.Type.FullName == Region;

    /// <summary>Returns the properties of a region whose extractor reports each result of <c>ShardId</c>.</summary>
    /// <param name="region">The region's properties.</param>
    /// <param name="onChosen">Gets the message, the shard and the entity, on the thread of Akka's call.</param>
    public static Props Observe(Props region, Action<object?, string?, string> onChosen)
    {
        object[] arguments = [.. region.Arguments.Select(one => Interface.IsInstanceOfType(one) ? Decorate(one, onChosen) : one)];
        return new Props(region.Deploy, region.Type, arguments).WithSupervisorStrategy(region.SupervisorStrategy);
    }

    /// <returns>The shard that a message moves away from its region; null for other messages.</returns>
    public static string? MovedBy(object message) =>
        message.GetType().FullName == HandOff ? HandOffInternals.ShardOf(message) : null;

    /// <returns>The shard whose buffer a region forwards when it gets a message; null for other messages.</returns>
    public static string? ReleasedBy(object? message) =>
        message?.GetType().FullName == ShardHome ? HandOffInternals.ShardOf(message!) : null;

    /// <returns>The entity that Akka's own envelope names; null for other messages.</returns>
    public static string? EntityIn(object message) => message.GetType().FullName == ShardingEnvelope
        ? (string?)HandOffInternals.Public(message, "EntityId")
        : null;

    private static bool TakesExtractor() => AkkaEntry.FindType(Region, Sharding)!.GetConstructors()
        .SelectMany(constructor => constructor.GetParameters())
        .Any(parameter => parameter.ParameterType == Interface);

    private static object Decorate(object extractor, Action<object?, string?, string> onChosen)
    {
        var choose = ShardIdMethod!.CreateDelegate<Func<string, object?, string?>>(extractor);
        var decorator = Activator.CreateInstance(_decorator.Value)!;
        _decorator.Value.GetField(InnerField)!.SetValue(decorator, extractor);
        _decorator.Value.GetField(ShardIdField)!.SetValue(decorator, (Func<string, object?, string?>)ChooseAndReport);
        return decorator;

        string? ChooseAndReport(string entity, object? message)
        {
            var shard = choose(entity, message);
            onChosen(message, shard, entity);
            return shard;
        }
    }

    /// <summary>
    /// An extractor that passes <c>ShardId</c> to a delegate, and all other calls to another extractor. A
    /// <see cref="DispatchProxy"/> would allocate memory for each call.
    /// </summary>
    private static Type DefineDecorator()
    {
        const string Name = "ActorUdp.ObservedExtractor";
        var module = AssemblyBuilder.DefineDynamicAssembly(new(Name), AssemblyBuilderAccess.Run).DefineDynamicModule(Name);
        var type = module.DefineType(Name, TypeAttributes.Public | TypeAttributes.Sealed, typeof(object), [Interface]);
        var inner = type.DefineField(InnerField, Interface, FieldAttributes.Public);
        var shardId = type.DefineField(ShardIdField, typeof(Func<string, object?, string?>), FieldAttributes.Public);
        foreach (var method in Interface.GetMethods())
        {
            if (method == ShardIdMethod)
                DefineForwarder(type, method, shardId, shardId.FieldType.GetMethod(nameof(Action.Invoke))!);
            else
                DefineForwarder(type, method, inner, method);
        }
        return type.CreateType();
    }

    /// <summary>Implements a method as <c>return target.called(arguments)</c>.</summary>
    private static void DefineForwarder(TypeBuilder type, MethodInfo method, FieldInfo target, MethodInfo called)
    {
        Type[] parameters = [.. method.GetParameters().Select(parameter => parameter.ParameterType)];
        var code = type.DefineMethod(
            method.Name, MethodAttributes.Public | MethodAttributes.Virtual, method.ReturnType, parameters)
            .GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldfld, target);
        for (short argument = 1; argument <= parameters.Length; argument++)
            code.Emit(OpCodes.Ldarg, argument);
        code.Emit(OpCodes.Callvirt, called);
        code.Emit(OpCodes.Ret);
    }
}

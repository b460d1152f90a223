using System.Collections;
using System.Linq.Expressions;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Akka.Serialization;

namespace ActorUdp.Remote.Internals;

/// <summary>Runs in place of Hyperion's code for each object and collection. The last argument is Hyperion's session.</summary>
internal interface IHyperionGuard
{
    object? Read(Func<Stream, object, object?> reader, Stream stream, object session);

    void Write(Action<Stream, object, object> writer, Stream stream, object value, object session);
}

/// <summary>
/// Puts a guard around each level of Akka's Hyperion serializer, or of a subclass. Applications may lack that package, so all
/// its types are found by name. Thread-safe.
/// </summary>
/// <remarks>
/// Hyperion has an <c>ObjectSerializer</c> with two delegates for each type. It asks a list of factories for those that it lacks.
/// This class puts a factory in front, which lets Hyperion build the serializer, and then replaces the delegates.
/// </remarks>
internal sealed class HyperionLevels
{
    private const string Package = "Hyperion";
    private const string Core = "Hyperion.Serializer";
    private const string Factory = "Hyperion.SerializerFactories.ValueSerializerFactory";
    private const string OfObjects = "Hyperion.ValueSerializers.ObjectSerializer";

    private static readonly ConditionalWeakTable<Type, FieldInfo> _objectsOfSessions = [];
    private static readonly Lock _building = new();
    private static readonly ConditionalWeakTable<object, object> _guarded = [];
    private static readonly ConditionalWeakTable<Type, Type> _factories = [];

    // Whether the next question to the factory comes from its own call of Hyperion.
    [ThreadStatic]
    private static bool _isOwnCall;

    private readonly object _hyperion;
    private readonly IHyperionGuard _guard;

    private HyperionLevels(object hyperion, IHyperionGuard guard)
    {
        _hyperion = hyperion;
        _guard = guard;
    }

    public static AkkaFeature Feature() => new(
        "The limit for the depth of Hyperion's messages",
        AkkaEntry.Member(SerializerInternals.Hyperion, "_serializer", HyperionInternals.Package),
        AkkaEntry.Member(Core, "_serializers", Package),
        AkkaEntry.Member(Core, "_deserializers", Package),
        AkkaEntry.Member(Core, "GetCustomDeserializer", Package),
        AkkaEntry.Member("Hyperion.SerializerOptions", "ValueSerializerFactories", Package),
        AkkaEntry.Member("Hyperion.SerializerSession", "_objects", Package),
        AkkaEntry.Member(OfObjects, "_reader", Package),
        AkkaEntry.Member(OfObjects, "_writer", Package),
        AkkaEntry.Member(OfObjects, "_isInitialized", Package),
        AkkaEntry.Type(Factory, Package));

    /// <summary>Does nothing if it is another serializer, or has a guard already.</summary>
    public static void Guard(Serializer serializer, IHyperionGuard guard, FeatureChecks checks)
    {
        const string Effect = "A message with thousands of levels may end the process, as with Akka's own transport.";
        var akkas = serializer.GetType();
        while (akkas is not null && akkas.FullName != SerializerInternals.Hyperion)
            akkas = akkas.BaseType;
        if (akkas is null || !checks.Works(Feature(), Effect))
            return;
        var hyperion = akkas.GetField("_serializer", AkkaEntry.Any)!.GetValue(serializer)!;
        lock (_building)
        {
            if (_guarded.TryAdd(hyperion, guard))
                new HyperionLevels(hyperion, guard).Install();
        }
    }

    /// <summary>Chooses how a session that is about to write finds the objects that it has written already.</summary>
    public static void CompareObjects(object session, IEqualityComparer<object> comparer)
    {
        var field = _objectsOfSessions.GetValue(session.GetType(), static type => type.GetField("_objects", AkkaEntry.Any)!);
        if (field.GetValue(session) is Dictionary<object, int> { Count: 0 })
            field.SetValue(session, new Dictionary<object, int>(comparer));
    }

    private static FieldInfo FieldOf(object owner, string name) => owner.GetType().GetField(name, AkkaEntry.Any)!;

    private static object ValueOf(object owner, string name) => FieldOf(owner, name).GetValue(owner)!;

    private static bool Accepts(object hyperion, Type type)
    {
        var accepts = !_isOwnCall;
        _isOwnCall = false;
        return accepts;
    }

    /// <summary>Derives a class whose abstract methods each call the delegate in a field with the same name.</summary>
    private static Type Derive(Type factory)
    {
        var name = new AssemblyName("ActorUdp.HyperionLevels");
        var module = AssemblyBuilder.DefineDynamicAssembly(name, AssemblyBuilderAccess.RunAndCollect).DefineDynamicModule("Main");
        var derived = module.DefineType("GuardingFactory", TypeAttributes.Public | TypeAttributes.Sealed, factory);
        foreach (var method in factory.GetMethods().Where(method => method.IsAbstract))
        {
            Type[] parameters = [.. method.GetParameters().Select(parameter => parameter.ParameterType)];
            var function = Expression.GetFuncType([.. parameters, method.ReturnType]);
            var body = derived.DefineField(method.Name, function, FieldAttributes.Public);
            var code = derived
                .DefineMethod(method.Name, MethodAttributes.Public | MethodAttributes.Virtual, method.ReturnType, parameters)
                .GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldfld, body);
            for (byte i = 1; i <= parameters.Length; i++)
                code.Emit(OpCodes.Ldarg_S, i);
            code.Emit(OpCodes.Callvirt, function.GetMethod("Invoke")!);
            code.Emit(OpCodes.Ret);
        }
        return derived.CreateType();
    }

    /// <summary>Calls a delegate through one of another type. It casts the arguments and the result.</summary>
    private static Delegate Convert(Delegate inner, Type type)
    {
        var own = type.GetMethod("Invoke")!;
        var parameters = Array.ConvertAll(own.GetParameters(), parameter => Expression.Parameter(parameter.ParameterType));
        var arguments = parameters.Zip(
            inner.Method.GetParameters(), (value, target) => Expression.Convert(value, target.ParameterType));
        var call = Expression.Convert(Expression.Invoke(Expression.Constant(inner), arguments), own.ReturnType);
        return Expression.Lambda(type, call, parameters).Compile();
    }

    private void Install()
    {
        var options = ValueOf(_hyperion, "Options");
        var field = FieldOf(options, "ValueSerializerFactories");
        var others = (Array)field.GetValue(options)!;
        var kind = field.FieldType.GetElementType()!;
        var factory = Activator.CreateInstance(_factories.GetValue(kind, Derive))!;
        foreach (var body in factory.GetType().GetFields())
            body.SetValue(factory, Convert(body.Name == "BuildSerializer" ? Build : Accepts, body.FieldType));
        var all = Array.CreateInstance(kind, others.Length + 1);
        all.SetValue(factory, 0);
        others.CopyTo(all, 1);
        field.SetValue(options, all);
        foreach (var table in (string[])["_serializers", "_deserializers"])
        {
            foreach (var existing in ((IDictionary)ValueOf(_hyperion, table)).Values)
                Surround(existing);
        }
    }

    private object Build(object hyperion, Type type, object table)
    {
        var method = table == ValueOf(hyperion, "_serializers") ? "GetSerializerByType" : "GetCustomDeserializer";
        lock (_building)
        {
            _isOwnCall = true;
            try
            {
                var built = hyperion.GetType().GetMethod(method, AkkaEntry.Any)!
                    .Invoke(hyperion, BindingFlags.DoNotWrapExceptions, binder: null, [type], culture: null)!;
                Surround(built);
                return built;
            }
            finally
            {
                _isOwnCall = false;
            }
        }
    }

    private void Surround(object serializer)
    {
        var type = serializer.GetType();
        if (type.FullName != OfObjects)
        {
            // Those for known types and for surrogates contain another one.
            var inner = type.GetFields(AkkaEntry.Any).Select(field => field.GetValue(serializer));
            foreach (var part in inner.Where(part => part?.GetType().FullName == OfObjects))
                Surround(part!);
            return;
        }
        if (ValueOf(serializer, "_isInitialized") is false || !_guarded.TryAdd(serializer, _guard))
            return;
        var reader = FieldOf(serializer, "_reader");
        var writer = FieldOf(serializer, "_writer");
        var level = new Level(_guard, reader.GetValue(serializer), writer.GetValue(serializer));
        reader.SetValue(serializer, typeof(Level).GetMethod(nameof(Level.Read))!.CreateDelegate(reader.FieldType, level));
        writer.SetValue(serializer, typeof(Level).GetMethod(nameof(Level.Write))!.CreateDelegate(writer.FieldType, level));
    }

    /// <summary>Hyperion's delegates only differ from these in the class of the session, which the guard passes on.</summary>
    private sealed class Level(IHyperionGuard guard, object? reader, object? writer)
    {
        public object? Read(Stream stream, object session) =>
            guard.Read(Unsafe.As<Func<Stream, object, object?>>(reader)!, stream, session);

        public void Write(Stream stream, object value, object session) =>
            guard.Write(Unsafe.As<Action<Stream, object, object>>(writer)!, stream, value, session);
    }
}

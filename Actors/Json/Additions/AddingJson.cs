using System.Text;
using Akka.Util;
using Newtonsoft.Json.Linq;

namespace ActorUdp.Json;

/// <summary>Lets Newtonsoft write and read the values that Akka's JSON loses (docs/internals/json.md). Thread-safe.</summary>
/// <remarks>The application may change Akka's settings and contracts between messages.</remarks>
internal sealed class AddingJson(ExtendedActorSystem system, JsonSerializerSettings settings, WatchedResolver akkas)
{
    private readonly LostValuesLog _log = LostValuesLog.Of(system);
    private Found _found = new(new(akkas.Akkas), Version: 0, []);

    public bool IsTrusting { get; } = !system.Settings.Config.GetBoolean("akka.remote.untrusted-mode");

    /// <summary>Writes a value, with the mark if it needs that. Returns null if only Akka's JSON can be written.</summary>
    public byte[]? TryWrite(object value, int maximumSize, bool isFailure = false)
    {
        if (TryCreateSerializer() is not { } serializer)
            return null;
        if (isFailure && !ExceptionState.IsNeededFor((Exception)value, PlainOf(serializer).Originals))
            return null;
        var omitsZeros = serializer.DefaultValueHandling.HasFlag(DefaultValueHandling.Ignore);
        var omitsNull = serializer.NullValueHandling == NullValueHandling.Ignore;
        var members = new WrittenMembers(PlainOf(serializer), StoresFields(serializer), omitsZeros, omitsNull);
        var session = new Session(_log, isFailure);
        serializer.Converters.Add(TableContracts.WholeTimes);
        try
        {
            var json = Run(serializer, members, session, () => JsonDepth.Write(settings, serializer, value, maximumSize));
            if (session.FirstAdded is not { } member)
                return json;
            _log.OnAdded(value.GetType(), member);
            return Mark.AddTo(json);
        }
        catch (Exception e) when (session.IsInContent && e is not MessageLimitException { IsSize: true })
        {
            _log.OnLoss(session.FirstAdded!, $"Its content can't be written: {e.Message}");
            return null;
        }
    }

    /// <summary>Reads a text that has the mark. Returns null if only Akka's reader can read it.</summary>
    public object? TryRead(byte[] json, bool isFailure = false, bool isRepeated = false)
    {
        if (TryCreateSerializer() is not { } serializer)
            return null;
        var members = new ReadMembers(PlainOf(serializer), StoresFields(serializer));
        var stored = members.StoresFields ? new StoredValues(members.Plain.IsPlain) : null;
        var session = new Session(_log, isFailure) { IsRepeated = isRepeated, Stored = stored };
        serializer.CheckAdditionalContent = true;
        using var reader = new JsonTextReader(new StringReader(Encoding.UTF8.GetString(json)));
        try
        {
            var message = Run(serializer, members, session, () => serializer.Deserialize(reader));
            return message is JObject ? null : (message as ISurrogate)?.FromSurrogate(system) ?? message;
        }
        catch (Exception) when (session.IsOutOfStep)
        {
            return TryRead(json, isFailure, isRepeated: true);
        }
    }

    /// <summary>Returns null if the application has changed a setting that the format relies on.</summary>
    private JsonSerializer? TryCreateSerializer() => JsonSerializer.CreateDefault(settings) is
    {
        TypeNameHandling: TypeNameHandling.All,
        MetadataPropertyHandling: not MetadataPropertyHandling.Ignore,
        MissingMemberHandling: MissingMemberHandling.Ignore,
        ConstructorHandling: ConstructorHandling.AllowNonPublicDefaultConstructor,
        ObjectCreationHandling: ObjectCreationHandling.Replace,
    } serializer && Makers.IsOfNewtonsoft(serializer.ReferenceResolver!.GetType()) ? serializer : null;

    private bool StoresFields(JsonSerializer serializer) =>
        IsTrusting && serializer.SerializationBinder.GetType() == typeof(DefaultSerializationBinder);

    /// <summary>Forgets all copies if the application has another resolver, or may have changed a contract.</summary>
    private PlainData PlainOf(JsonSerializer serializer)
    {
        var originals = serializer.ContractResolver == akkas ? akkas.Current : serializer.ContractResolver;
        var found = _found;
        if (found.Plain.Originals != originals || found.Version != akkas.Version)
            _found = found = new(new(originals), akkas.Version, []);
        return found.Plain;
    }

    private T Run<T>(JsonSerializer serializer, IMemberChanges members, Session session, Func<T> work)
    {
        var contracts = _found.Copies.GetOrAdd(members, static own => new(own));
        contracts.NamingStrategy = (serializer.ContractResolver as DefaultContractResolver)?.NamingStrategy;
        serializer.ContractResolver = contracts;
        serializer.ReferenceResolver = session;
        serializer.SerializationBinder = new Binder(serializer.SerializationBinder, contracts, session);

        // A getter may serialize something itself.
        var outer = Session.Current;
        Session.Current = session;
        try
        {
            return work();
        }
        finally
        {
            Session.Current = outer;
        }
    }

    private sealed record Found(PlainData Plain, int Version, ConcurrentDictionary<IMemberChanges, AddedContracts> Copies);

    private sealed class Binder(ISerializationBinder inner, AddedContracts contracts, Session session) : ISerializationBinder
    {
        public Type BindToType(string? assemblyName, string typeName)
        {
            var type = inner.BindToType(assemblyName, typeName);
            return session.Stored?.MayCreate(type) == false ? throw new JsonException($"{type} is no plain data.") : type;
        }

        public void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
            inner.BindToName(contracts.OnNamed(serializedType, session), out assemblyName, out typeName);
    }
}

namespace ActorUdp.Json;

/// <summary>
/// Takes the place of Akka's contract resolver in the public settings, and passes on its options and contracts. Compiled code
/// follows the contracts as they were when it was compiled, so it must know whether the application may have changed one.
/// Thread-safe.
/// </summary>
internal sealed class WatchedResolver : DefaultContractResolver
{
    // The resolver of the serializer that runs Newtonsoft on this thread.
    [ThreadStatic]
    private static WatchedResolver? _running;

    private readonly ConcurrentDictionary<Type, bool> _asked = new();
    private volatile bool _mayHaveChanged;
    private int _version;

    public WatchedResolver(DefaultContractResolver akkas)
    {
        Akkas = akkas;
        Copy(akkas, this);
    }

    public DefaultContractResolver Akkas { get; }

    /// <summary>Akka's resolver, with the options that the application has set here.</summary>
    public DefaultContractResolver Current
    {
        get
        {
            if (HasAkkasOptions)
                return Akkas;
            _mayHaveChanged = true;
            Copy(this, Akkas);
            return Akkas;
        }
    }

    /// <summary>Changes when the application first asks for the contract of a type, as it must do to change that.</summary>
    public int Version => _version;

    /// <summary>Whether the application has neither changed an option nor asked for a contract.</summary>
    public bool IsUnchanged => !_mayHaveChanged && HasAkkasOptions;

#pragma warning disable CS0618 // DefaultMembersSearchFlags is obsolete, but still has its effect.
    private bool HasAkkasOptions => NamingStrategy == Akkas.NamingStrategy
        && DefaultMembersSearchFlags == Akkas.DefaultMembersSearchFlags
        && SerializeCompilerGeneratedMembers == Akkas.SerializeCompilerGeneratedMembers
        && IgnoreSerializableInterface == Akkas.IgnoreSerializableInterface
        && IgnoreSerializableAttribute == Akkas.IgnoreSerializableAttribute
        && IgnoreIsSpecifiedMembers == Akkas.IgnoreIsSpecifiedMembers
        && IgnoreShouldSerializeMembers == Akkas.IgnoreShouldSerializeMembers;
#pragma warning restore CS0618

    /// <summary>Says whose contracts Newtonsoft asks for on this thread. Returns the previous resolver.</summary>
    public static WatchedResolver? Use(WatchedResolver? resolver)
    {
        var previous = _running;
        _running = resolver;
        return previous;
    }

    public override JsonContract ResolveContract(Type type)
    {
        if (_running != this)
        {
            _mayHaveChanged = true;
            if (_asked.TryAdd(type, true))
                Interlocked.Increment(ref _version);
        }
        return Current.ResolveContract(type);
    }

    private static void Copy(DefaultContractResolver from, DefaultContractResolver to)
    {
        foreach (var option in typeof(DefaultContractResolver).GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            if (option.CanWrite)
                option.SetValue(to, option.GetValue(from));
        }
    }
}

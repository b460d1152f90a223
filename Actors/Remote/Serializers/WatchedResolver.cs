using System.Reflection;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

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

    private volatile bool _mayHaveChanged;

    public WatchedResolver(DefaultContractResolver akkas)
    {
        Akkas = akkas;
        Copy(akkas, this);
    }

    public DefaultContractResolver Akkas { get; }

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
        if (!HasAkkasOptions)
        {
            _mayHaveChanged = true;
            Copy(this, Akkas);
        }
        else if (_running != this && !_mayHaveChanged)
        {
            _mayHaveChanged = true;
        }
        return Akkas.ResolveContract(type);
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

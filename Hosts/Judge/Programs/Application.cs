using System.Text.RegularExpressions;

namespace ActorUdp.Judge.Programs;

/// <summary>
/// An ordinary application, which doesn't know ActorUdp. Its entities and singletons run on the workers, and its callers on the
/// front node. Each class that derives from this one is in the catalogue.
/// </summary>
internal abstract partial class Application
{
    public static IReadOnlyList<Application> All { get; } =
    [
        .. typeof(Application).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Application)))
            .Select(type => (Application)Activator.CreateInstance(type)!)
            .OrderBy(application => application.Name, StringComparer.Ordinal),
    ];

    public string Name => Word().Replace(GetType().Name, "-$0").ToLowerInvariant();

    /// <summary>HOCON for all members.</summary>
    public virtual string Settings => "";

    /// <summary>The milliseconds of a call of the database.</summary>
    public virtual int WriteTime => 10;

    /// <summary>The milliseconds from a peak to the trouble.</summary>
    public virtual int Lead => 150;

    /// <summary>Runs on each member when it starts.</summary>
    public abstract void SetUp(Node node);

    /// <summary>Begins the steady work.</summary>
    public virtual void Work(Node front)
    {
    }

    /// <summary>
    /// Begins more work, so that its slowest actors are busy two thirds of the time. Some have nothing to wait for.
    /// </summary>
    public virtual void Load(Node front)
    {
    }

    /// <summary>Sends a burst of work, just before the trouble.</summary>
    /// <param name="front">The front node.</param>
    /// <param name="key">An entity on the node that the trouble will hit.</param>
    public virtual void Peak(Node front, string key)
    {
    }

    [GeneratedRegex("(?<!^)[A-Z]")]
    private static partial Regex Word();
}

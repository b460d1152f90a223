using System.Reflection;
using ActorUdp.Configuration;
using ActorUdp.FastMessages;
using ActorUdp.Remote.Settings;

// Akka.Hosting's own methods With… are in this namespace.
namespace Akka.Hosting;

/// <summary>Fast formats for messages between nodes, for Akka.Hosting.</summary>
public static class FastMessagesConfigurationBuilderExtensions
{
    /// <summary>
    /// Sends the messages of assemblies to other nodes as MemoryPack, if their type has its attribute, or else as MessagePack.
    /// This applies to nodes that have called this method, too. Others get the default format, and so do messages that don't fit,
    /// which the log names. Stored events and snapshots don't change. Call it beside <c>WithActorUdp</c>, in any order. Several
    /// calls add up.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="assemblies">The assemblies.</param>
    /// <returns>The builder.</returns>
    public static AkkaConfigurationBuilder WithFastMessages(this AkkaConfigurationBuilder builder, params Assembly[] assemblies)
    {
        ArgumentNullException.ThrowIfNull(assemblies);
        return builder.WithFastMessages([.. assemblies.Select(assembly => assembly.GetName().Name!)]);
    }

    /// <summary>Like the overload for assemblies, for the messages that have one of these types.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="types">Interfaces, base classes and attributes of messages, or the types themselves.</param>
    /// <returns>The builder.</returns>
    public static AkkaConfigurationBuilder WithFastMessages(this AkkaConfigurationBuilder builder, params Type[] types)
    {
        ArgumentNullException.ThrowIfNull(types);
        return builder.WithFastMessages([.. types.Select(TypeNames.Of)]);
    }

    /// <summary>Like the overload for assemblies, for texts as in the setting <c>actor-udp.fast-messages</c>.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="messages">
    /// Assemblies (<c>"Shop"</c>), namespaces (<c>"Shop.Orders.*, Shop"</c>) and types (<c>"Shop.IMessage, Shop"</c>). What
    /// doesn't exist is reported when the actor system starts.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="ConfigurationException">A text is empty.</exception>
    public static AkkaConfigurationBuilder WithFastMessages(this AkkaConfigurationBuilder builder, params string[] messages)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(messages);
        IEnumerable<string> earlier = builder.Configuration.HasValue
            ? MessageSelection.In(builder.Configuration.Value)
            : [];
        var settings = new UdpSettings { FastMessages = [.. earlier.Concat(messages).Distinct()] };
        return builder.AddHocon(settings.ToConfig(), HoconAddMode.Prepend);
    }
}

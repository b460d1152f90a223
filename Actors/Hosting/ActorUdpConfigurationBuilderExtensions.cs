using ActorUdp.Configuration;
using ActorUdp.Hosting;
using ActorUdp.Security;
using Microsoft.Extensions.Configuration;

// Akka.Hosting's own methods With… are in this namespace.
namespace Akka.Hosting;

/// <summary>ActorUdp for Akka.Hosting.</summary>
/// <remarks>
/// These methods need no <c>using</c> of ActorUdp. They have <c>params</c>, so that a call isn't ambiguous in a program that
/// also imports <c>ActorUdp.Hosting</c>.
/// </remarks>
/// <example>
/// <code>
/// var builder = Host.CreateApplicationBuilder(args);
/// builder.Services.AddAkka("shop", akka => akka
///     .WithRemoting("10.0.0.7", 9000)
///     .WithClustering()
///     .WithActorUdp());
/// </code>
/// </example>
public static class ActorUdpConfigurationBuilderExtensions
{
    /// <summary>
    /// Sends the messages of Akka.Remote and Akka.Cluster over UDP. The UDP port has the same number as the TCP port. The order
    /// of this call, <c>WithRemoting</c> and <c>WithClustering</c> doesn't matter. Also adds a health check, which runs if the
    /// application calls <c>AddHealthChecks</c>.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <returns>The builder.</returns>
    public static AkkaConfigurationBuilder WithActorUdp(this AkkaConfigurationBuilder builder) =>
        ActorUdpHostingExtensions.WithActorUdp(builder);

    /// <summary>Like the overload without settings, with settings from code.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">
    /// Changes settings, for example <c>settings => settings with { MaximumMessageSize = 16 * 1024 * 1024 }</c>. They override
    /// section <c>actor-udp</c> of the configuration. Host and port are those of <c>WithRemoting</c> and can't be set here.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="Akka.Configuration.ConfigurationException">
    /// A setting is invalid. The message contains its key, its value and what is allowed.
    /// </exception>
    public static AkkaConfigurationBuilder WithActorUdp(
        this AkkaConfigurationBuilder builder, params Func<UdpSettings, UdpSettings>[] configure)
    {
        ArgumentNullException.ThrowIfNull(configure);

        // The method in ActorUdp.Hosting accepts null, too.
        return ActorUdpHostingExtensions.WithActorUdp(
            builder, settings =>
                configure.OfType<Func<UdpSettings, UdpSettings>>().Aggregate(settings, (current, change) => change(current)));
    }

    /// <summary>Like the overload without settings, with options that reach each setting.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">
    /// Sets the options, for example <c>options => options.Tls = TlsOptions.FromFolder("/etc/tls")</c>.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="Akka.Configuration.ConfigurationException">
    /// A setting is invalid. The message contains its key, its value and what is allowed.
    /// </exception>
    public static AkkaConfigurationBuilder WithActorUdp(
        this AkkaConfigurationBuilder builder, params Action<ActorUdpOptions>[] configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return ActorUdpHostingExtensions.WithActorUdp(builder, options => Array.ForEach(configure, change => change(options)));
    }

    /// <summary>
    /// Like the overload without settings, with settings from appsettings.json, environment variables and other sources of .NET:
    /// <c>WithActorUdp(configuration.GetSection("ActorUdp"))</c>. They override section <c>actor-udp</c> of Akka's configuration.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="section">
    /// The section. If it doesn't exist, all settings have their defaults. It has the settings of akka.hocon, as
    /// <c>MaximumMessageSize</c> or <c>maximum-message-size</c>. Unknown ones are logged when the actor system starts.
    /// <c>Tls:Enabled</c> applies to UDP and TCP, and needs <c>Tls:Certificate:Path</c>: a folder as for
    /// <see cref="TlsOptions.FromFolder"/>.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">This is the whole configuration and not a section.</exception>
    /// <exception cref="Akka.Configuration.ConfigurationException">
    /// A setting is invalid. The message contains its key, its value and what is allowed.
    /// </exception>
    public static AkkaConfigurationBuilder WithActorUdp(this AkkaConfigurationBuilder builder, IConfiguration section)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(section);
        var own = section as IConfigurationSection
            ?? throw new ArgumentException(
                "Pass a section, for example configuration.GetSection(\"ActorUdp\").", nameof(section));
        return ActorUdpHostingExtensions.WithActorUdp(builder, options => options.Configuration = own);
    }
}

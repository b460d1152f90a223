using System.Reflection;
using ActorUdp.TestKit.Http;
using ActorUdp.TestKit.Programs;
using ActorUdp.TestKit.Rewritten;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit;

/// <summary>Runs programs, and applications with Akka.Hosting, on a <see cref="SimulatedNetwork"/>.</summary>
public static class SimulatedNetworkHostingExtensions
{
    /// <summary>
    /// Builds a .NET host with the application's own set-up, and starts it as a node. The network replaces its address, seed
    /// nodes, discovery, transport, dispatchers and <see cref="TimeProvider"/>. The node joins the cluster of the running nodes
    /// whose actor systems have the same name. No virtual time passes.
    /// </summary>
    /// <param name="network">A network with virtual time.</param>
    /// <param name="name">The node's name, which is its host name.</param>
    /// <param name="configure">
    /// The set-up. It must call <c>AddAkka</c>, with or without <c>WithActorUdp</c>. Each restart calls it again. The host
    /// begins without sources of configuration and without providers of logging.
    /// </param>
    /// <returns>The node. If its start needs time or other nodes, wait for <see cref="SimulatedNode.Started"/>.</returns>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    /// <exception cref="InvalidOperationException">
    /// The network uses real time, a node of that name is running, or the set-up doesn't call <c>AddAkka</c> once.
    /// </exception>
    /// <exception cref="NotSupportedException">A part of the set-up can't be simulated. The message says what to do.</exception>
    public static SimulatedNode CreateHost(this SimulatedNetwork network, string name, Action<IServiceCollection> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return network.CreateHost(name, (HostApplicationBuilder builder) => configure(builder.Services));
    }

    /// <inheritdoc cref="CreateHost(SimulatedNetwork, string, Action{IServiceCollection})"/>
    public static SimulatedNode CreateHost(this SimulatedNetwork network, string name, Action<HostApplicationBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(network);
        ArgumentNullException.ThrowIfNull(configure);
        return network.StartHost(name, node => new ConfiguredApplication(network, node, configure));
    }

    /// <summary>
    /// Runs the entry point of a program as a node, with its <c>appsettings.json</c>, <c>App.config</c> and other files. The
    /// program calls <c>ActorSystem.Create</c>, or starts a host with <c>AddAkka</c>. The network replaces what <c>CreateHost</c>
    /// does, and the web server. Connections to real servers fail, unless the options allow them. Virtual time only passes if the
    /// program waits before it creates its actor system.
    /// </summary>
    /// <typeparam name="TProgram">Any type of the program's assembly.</typeparam>
    /// <param name="network">A network with virtual time, in a project with <c>ActorUdpVirtualClock</c>.</param>
    /// <param name="name">The node's name, which is its host name.</param>
    /// <param name="configure">Overrides settings and services. Each restart calls it again.</param>
    /// <returns>The node. If its start needs time or other nodes, wait for <see cref="SimulatedNode.Started"/>.</returns>
    /// <exception cref="ArgumentException">The name or an option is invalid, or the assembly has no entry point.</exception>
    /// <exception cref="InvalidOperationException">
    /// The virtual clock is off, a node of that name is running, or the program ends without an actor system.
    /// </exception>
    /// <exception cref="NotSupportedException">A part of the program can't be simulated. The message says what to do.</exception>
    public static SimulatedNode CreateProgram<TProgram>(
        this SimulatedNetwork network, string name, Action<ProgramOptions>? configure = null) =>
        network.CreateProgram(name, typeof(TProgram).Assembly, configure);

    /// <inheritdoc cref="CreateProgram{TProgram}" path="/*[not(self::param)]"/>
    /// <param name="network">A network with virtual time, in a project with <c>ActorUdpVirtualClock</c>.</param>
    /// <param name="name">The node's name, which is its host name.</param>
    /// <param name="program">The program's assembly.</param>
    /// <param name="configure">Overrides settings and services. Each restart calls it again.</param>
    public static SimulatedNode CreateProgram(
        this SimulatedNetwork network, string name, Assembly program, Action<ProgramOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(network);
        ArgumentNullException.ThrowIfNull(program);
        _ = network.Virtual(nameof(CreateProgram));
        if (!Rewriting.IsOn)
            throw new InvalidOperationException($"CreateProgram needs the virtual clock. {Rewriting.Advice}");
        var entryPoint = program.EntryPoint ?? throw new ArgumentException(
            $"{program.GetName().Name} has no entry point. Name a type of the project that has Program.cs.", nameof(program));
        return network.StartHost(name, node =>
        {
            var options = new ProgramOptions();
            configure?.Invoke(options);
            return new ProgramApplication(network, node, entryPoint, options);
        });
    }

    /// <summary>
    /// Returns a client whose requests all go to one node, also after its restart. It keeps cookies, and follows no redirects.
    /// Use it in <see cref="SimulatedNetwork.RunClient"/>, or pass its tasks to <c>Until</c>.
    /// </summary>
    /// <param name="network">The network.</param>
    /// <param name="name">The name of a web application from <c>CreateProgram</c>.</param>
    /// <exception cref="ArgumentException">There is no such web application.</exception>
    public static HttpClient CreateHttpClient(this SimulatedNetwork network, string name)
    {
        ArgumentNullException.ThrowIfNull(network);
        RequireServer(network, name);
        return new SimulatedClient(new(network, () => Task.FromResult<SimulatedNode?>(network[name])));
    }

    /// <summary>
    /// Like <see cref="CreateHttpClient"/>, but the ready nodes take turns. A node is ready if it answers, isn't stopping, and
    /// has no unhealthy check with the tag <c>ready</c> or <c>readiness</c>. Without one, the status is 503.
    /// No request is repeated.
    /// </summary>
    /// <param name="network">The network.</param>
    /// <param name="names">The nodes. Without names: all web applications, also those that start later.</param>
    /// <exception cref="ArgumentException">A name isn't that of a web application.</exception>
    public static HttpClient CreateLoadBalancer(this SimulatedNetwork network, params string[] names)
    {
        ArgumentNullException.ThrowIfNull(network);
        ArgumentNullException.ThrowIfNull(names);
        Array.ForEach(names, name => RequireServer(network, name));
        return new SimulatedClient(new(network, new LoadBalancer(network, [.. names]).ChooseAsync));
    }

    private static void RequireServer(SimulatedNetwork network, string name)
    {
        if (SimulatedHandler.ServerOf(network[name]) is null)
            throw new ArgumentException($"'{name}' has no web server. Start a web application with CreateProgram.", nameof(name));
    }
}

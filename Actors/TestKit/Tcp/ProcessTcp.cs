using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// The TCP ports and connections of one process. The next process may have the machine while the actors of a crashed one stop,
/// so this one can't touch them after its end. Thread-safe.
/// </summary>
internal sealed class ProcessTcp(TcpMachine machine, Func<string, Task<IPAddress[]>> resolve) : ITcpNetwork
{
    private bool _hasEnded;

    public TcpMachine Machine => machine;

    /// <summary>The process has ended.</summary>
    public void End()
    {
        lock (machine.Lock)
        {
            if (!_hasEnded)
                machine.OnProcessEnded();
            _hasEnded = true;
        }
    }

    /// <inheritdoc cref="TcpMachine.Listen"/>
    public void Listen(int port, Func<TcpConnection, ITcpUser>? accept)
    {
        lock (machine.Lock)
        {
            if (!_hasEnded)
                machine.Listen(port, accept);
        }
    }

    /// <exception cref="SocketException">The process has ended.</exception>
    public TcpConnection Dial(IPEndPoint remote, Func<TcpConnection, ITcpUser> createUser)
    {
        lock (machine.Lock)
            return _hasEnded ? throw new SocketException((int)SocketError.NetworkDown) : machine.Dial(remote, createUser);
    }

    Task<IPAddress[]> ITcpNetwork.Resolve(string host) => resolve(host);

    async Task<ITcpConnection> ITcpNetwork.ConnectAsync(
        IPAddress[] addresses, int port, IPAddress? source, CancellationToken cancellationToken)
    {
        SimulatedStream stream = null!;

        // A simulated name has one address.
        Dial(new(addresses[0], port), connection => stream = new(machine, connection));
        await stream.OpenAsync(cancellationToken).ConfigureAwait(false);
        return stream;
    }

    ITcpListener ITcpNetwork.Listen(IPEndPoint local, int backlog, Action<Socket> configure)
    {
        var listener = new Listener(this, local.Port);
        Listen(local.Port, connection => new SimulatedStream(machine, connection) { Opened = listener.Add });
        return listener;
    }

    private sealed class Listener(ProcessTcp owner, int port) : ITcpListener
    {
        private readonly Queue<ITcpConnection> _opened = [];
        private readonly Signal _changed = new();
        private bool _isClosed;

        public int Port => port;

        // The machine's lock is held.
        public void Add(ITcpConnection connection)
        {
            if (_isClosed)
                connection.Dispose();
            else
                _opened.Enqueue(connection);
            _changed.Set();
        }

        public async Task<ITcpConnection> AcceptAsync()
        {
            await _changed.UntilAsync(owner.Machine.Lock, () => _opened.Count > 0 || _isClosed, default).ConfigureAwait(false);
            lock (owner.Machine.Lock)
                return _opened.TryDequeue(out var connection) ? connection : throw new ObjectDisposedException(nameof(Listener));
        }

        public void Dispose()
        {
            lock (owner.Machine.Lock)
            {
                if (_isClosed)
                    return;
                _isClosed = true;
                owner.Listen(port, accept: null);
                while (_opened.TryDequeue(out var connection))
                    connection.Dispose();
                _changed.Set();
            }
        }
    }
}

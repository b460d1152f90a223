using System.Text.Json.Nodes;

namespace ActorUdp.Specs.Dashboard;

/// <summary>Reads the server-sent events that a page gets. Disposing closes the page.</summary>
internal sealed class StatusReader(HttpResponseMessage response) : IDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly CancellationTokenSource _limit = new(_timeout);
    private StreamReader? _reader;

    /// <summary>The raw text of the last event.</summary>
    public string Text { get; private set; } = "";

    public void Dispose()
    {
        response.Dispose();
        _limit.Dispose();
    }

    /// <summary>Returns the data of the next event with a name, or null at the end of the stream.</summary>
    public async Task<JsonNode?> Next(string name)
    {
        _reader ??= new StreamReader(await response.Content.ReadAsStreamAsync(_limit.Token));
        while (await _reader.ReadLineAsync(_limit.Token) is { } line)
        {
            if (line == $"event: {name}")
            {
                Text = (await _reader.ReadLineAsync(_limit.Token))!["data: ".Length..];
                return JsonNode.Parse(Text);
            }
        }
        return null;
    }

    /// <summary>Returns the data of the first event with a name that fulfils a condition.</summary>
    public async Task<JsonNode> Until(string name, Func<JsonNode, bool> condition)
    {
        while (true)
        {
            var data = await Next(name)
                ?? throw new InvalidOperationException($"The stream has ended. Its last event was {Text}");
            if (condition(data))
                return data;
        }
    }

    /// <summary>Waits for a peer in a state, and returns its row.</summary>
    public Task<JsonArray> Peer(string address, string state) => Peer(address, row => (string?)row[2] == state);

    /// <summary>Waits until the row of a peer meets a condition, and returns it.</summary>
    public async Task<JsonArray> Peer(string address, Func<JsonArray, bool> condition)
    {
        var status = await Until("peers", status => Row(status) is { } row && condition(row));
        return Row(status)!;

        JsonArray? Row(JsonNode status) =>
            status["peers"]!.AsArray().Select(row => row!.AsArray()).FirstOrDefault(row => (string?)row[0] == address);
    }
}

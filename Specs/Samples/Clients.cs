namespace ActorUdp.Specs.Samples;

/// <summary>
/// Send requests to pods that are ready, as a service of Kubernetes does. A request that fails is sent again to another pod.
/// </summary>
internal sealed class Clients
{
    private const int Count = 10;

    // Between two requests of a client. All together send up to 250 requests per second.
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(40);

    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(5);

    private readonly Pod?[] _pods;
    private readonly HttpClient _http;
    private readonly Task _running;
    private volatile bool _isStopped;
    private int _answers;
    private int _failures;
    private int _secondFailures;

    /// <param name="network">The network of the pods.</param>
    /// <param name="pods">The pods. An element is null while the pod gets no requests.</param>
    public Clients(PodNetwork network, Pod?[] pods)
    {
        _pods = pods;
        _http = network.NewClient();
        _running = Task.WhenAll(Enumerable.Range(0, Count).Select(RunAsync));
    }

    /// <summary>Waits for a number of further answers.</summary>
    public async Task AnswersAsync(int count)
    {
        var wanted = Volatile.Read(ref _answers) + count;
        using var timeout = new CancellationTokenSource(_timeout);
        while (Volatile.Read(ref _answers) < wanted)
            await Task.Delay(20, timeout.Token);
    }

    /// <summary>How many requests failed twice. Such a request is lost for a client that repeats it once.</summary>
    public int Lost => Volatile.Read(ref _secondFailures);

    /// <summary>Asks for some customers through each pod, twice. Returns how many of them run on several pods.</summary>
    public async Task<int> CountDuplicatesAsync() => (await Task.WhenAll(Enumerable.Range(0, 60).Select(async customer =>
    {
        // An answer names the customer's pod. A customer that only moves doesn't return to an earlier pod.
        List<string> places = [];
        foreach (var pod in _pods.Concat(_pods).OfType<Pod>())
        {
            var answer = await _http.GetStringAsync(new Uri(pod.Address, $"/customers/{customer}"));
            if (answer != places.LastOrDefault())
                places.Add(answer);
        }
        return places.Distinct().Count() < places.Count;
    }))).Count(isDuplicate => isDuplicate);

    /// <summary>Stops when all requests have their answers.</summary>
    /// <returns>How many requests were sent, and how many of them several times.</returns>
    public async Task<string> StopAsync()
    {
        _isStopped = true;
        await _running.WaitAsync(_timeout);
        _http.Dispose();
        return $"{_answers} requests were answered, {_failures} of them at the second attempt or later, "
            + $"and {_secondFailures} at the third or later.";
    }

    private async Task RunAsync(int client)
    {
        for (var request = 0; !_isStopped; request++)
        {
            var attempts = 1;
            while (!await TryAsync($"/customers/{client}-{request % 100}", request + attempts))
                attempts++;
            Interlocked.Add(ref _failures, attempts > 1 ? 1 : 0);
            Interlocked.Add(ref _secondFailures, attempts > 2 ? 1 : 0);
            Interlocked.Increment(ref _answers);
            await Task.Delay(_pause);
        }
    }

    private async Task<bool> TryAsync(string path, int choice)
    {
        Pod[] ready = [.. _pods.OfType<Pod>()];
        try
        {
            using var answer = await _http.GetAsync(new Uri(ready[choice % ready.Length].Address, path));
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}

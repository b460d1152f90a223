using System.IO.Pipelines;
using System.Net;
using ActorUdp.TestKit.Processes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ActorUdp.TestKit.Http;

/// <summary>One request to a <see cref="SimulatedServer"/>, with its response.</summary>
internal sealed class Exchange : HttpResponseFeature, IHttpRequestLifetimeFeature, IHttpRequestBodyDetectionFeature
{
    private readonly TaskCompletionSource<HttpResponseMessage> _response =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new();
    private readonly CancellationTokenSource _aborted = new();
    private readonly Stack<Func<Task>> _onStarting = [];
    private readonly Stack<Func<Task>> _onCompleted = [];
    private readonly HostedNode _node;
    private readonly HttpRequestMessage _request;
    private readonly Pipe _content;
    private readonly StreamResponseBodyFeature _body;
    private bool _hasStarted;
    private bool _isClosed;

    public Exchange(HostedNode node, HttpRequestMessage request, byte[] body, PipeScheduler client)
    {
        _node = node;
        _request = request;
        _content = new(new(readerScheduler: client, pauseWriterThreshold: 0, useSynchronizationContext: false));
        _body = new(new ResponseStream(WriteAsync));
        CanHaveBody = body.Length > 0;
        RequestAborted = _aborted.Token;
        Features.Set<IHttpRequestFeature>(Translate(request, body));
        Features.Set<IHttpResponseFeature>(this);
        Features.Set<IHttpResponseBodyFeature>(_body);
        Features.Set<IHttpRequestLifetimeFeature>(this);
        Features.Set<IHttpRequestBodyDetectionFeature>(this);
        Features.Set<IHttpConnectionFeature>(new HttpConnectionFeature
        {
            LocalIpAddress = IPAddress.Loopback,
            LocalPort = request.RequestUri!.Port,
            RemoteIpAddress = IPAddress.Loopback,
        });
    }

    public FeatureCollection Features { get; } = new();

    public Task<HttpResponseMessage> Response => _response.Task;

    /// <summary>Completes when the application has finished with the request.</summary>
    public Task Ended => _ended.Task;

    public bool CanHaveBody { get; }

    public CancellationToken RequestAborted { get; set; }

    public override bool HasStarted => _hasStarted;

    public override void OnStarting(Func<object, Task> callback, object state) => _onStarting.Push(() => callback(state));

    public override void OnCompleted(Func<object, Task> callback, object state) => _onCompleted.Push(() => callback(state));

    /// <summary>The connection ends. Both sides can call it.</summary>
    public void Abort()
    {
        var reset = new IOException($"The connection to {_node.Name} has ended before the response did.");
        _response.TrySetException(new HttpRequestException(HttpRequestError.ResponseEnded, reset.Message, reset));
        Close(reset);
        _node.Process.Post(_aborted.Cancel);
    }

    /// <summary>The application has returned.</summary>
    public async Task CompleteAsync()
    {
        await _body.CompleteAsync().ConfigureAwait(true);
        Close(cause: null);
    }

    /// <summary>The application has thrown an exception.</summary>
    public void Fail(Exception cause)
    {
        if (cause is not OperationCanceledException || !_aborted.IsCancellationRequested)
            Log(cause);
        if (_hasStarted)
        {
            Abort();
            return;
        }
        Headers.Clear();
        StatusCode = (cause as BadHttpRequestException)?.StatusCode ?? StatusCodes.Status500InternalServerError;
        SendHeaders();
        Close(cause: null);
    }

    public async Task EndAsync()
    {
        while (_onCompleted.TryPop(out var callback))
        {
            try
            {
                await callback().ConfigureAwait(true);
            }
            catch (Exception e)
            {
                Log(e);
            }
        }
        _ended.SetResult();
    }

    private static HttpRequestFeature Translate(HttpRequestMessage request, byte[] body)
    {
        var uri = request.RequestUri!;
        var feature = new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http11,
            Method = request.Method.Method,
            Scheme = uri.Scheme,
            Path = PathString.FromUriComponent(uri.AbsolutePath).Value!,
            QueryString = uri.Query,
            RawTarget = uri.PathAndQuery,
            Body = new MemoryStream(body, writable: false),
        };
        feature.Headers.Host = uri.Authority;
        foreach (var (name, values) in request.Headers.NonValidated.Concat(request.Content?.Headers.NonValidated ?? default))
            feature.Headers[name] = $"{values}";
        if (request.Content is not null)
            feature.Headers.ContentLength = body.Length;
        return feature;
    }

    private void Log(Exception cause) =>
        _node.LogError("http", $"{_request.Method} {_request.RequestUri!.AbsolutePath} has failed.", cause);

    private async Task WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        while (_onStarting.TryPop(out var callback))
            await callback().ConfigureAwait(true);
        if (!_hasStarted)
            SendHeaders();
        if (_isClosed || _request.Method == HttpMethod.Head)
            return;
        var written = await _content.Writer.WriteAsync(bytes).ConfigureAwait(true);

        // The client has disposed the response.
        if (written.IsCompleted)
            Abort();
    }

    private void SendHeaders()
    {
        _hasStarted = true;
        var response = new HttpResponseMessage((HttpStatusCode)StatusCode)
        {
            RequestMessage = _request,
            ReasonPhrase = ReasonPhrase,
            Content = new StreamContent(_content.Reader.AsStream()),
        };
        foreach (var (name, values) in Headers)
        {
            if (!response.Headers.TryAddWithoutValidation(name, values.ToArray()))
                response.Content.Headers.TryAddWithoutValidation(name, values.ToArray());
        }
        _response.TrySetResult(response);
    }

    private void Close(Exception? cause)
    {
        if (!Interlocked.Exchange(ref _isClosed, true))
            _content.Writer.Complete(cause);
    }
}

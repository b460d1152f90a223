using System.IO.Pipelines;

namespace ActorUdp.TestKit.Http;

/// <summary>The web server of a simulated program, without the types of ASP.NET Core.</summary>
internal interface IWebServer
{
    /// <summary>Whether it has started, and accepts requests.</summary>
    bool IsListening { get; }

    /// <summary>Returns when the response has its headers.</summary>
    /// <param name="request">The request.</param>
    /// <param name="body">Its content.</param>
    /// <param name="client">Runs the code that waits for the content of the response.</param>
    /// <param name="cancellationToken">Aborts the request.</param>
    Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, byte[] body, PipeScheduler client, CancellationToken cancellationToken);

    /// <summary>Ends the watchers of its static files.</summary>
    void ReleaseFiles();
}

using Microsoft.AspNetCore.Http;

namespace ActorUdp.Dashboard;

/// <summary>The files of the page, which are embedded in the assembly.</summary>
internal static class PageFiles
{
    /// <summary>The build makes it of docs/troubleshooting.md.</summary>
    public const string Manual = "troubleshooting.html";

    private const string Page = "dashboard.html";

    /// <summary>The browser loads these from the page's folder, and nothing else.</summary>
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>The files that the page refers to.</summary>
    public static IEnumerable<string> Names =>
        ["connection.js", "dashboard.css", "dashboard.js", "icon.png", Manual, "troubleshooting.css"];

    public static Task SendPage(HttpContext context)
    {
        var path = (context.Request.PathBase + context.Request.Path).ToUriComponent();
        if (!path.EndsWith('/'))
        {
            // The page names its files relative to its folder. A relative address also works behind proxies that change the path.
            // Without the dot, browsers would read the part before a colon as a URI scheme.
            context.Response.StatusCode = StatusCodes.Status302Found;
            context.Response.Headers.Location = $"./{path[(path.LastIndexOf('/') + 1)..]}/";
            return Task.CompletedTask;
        }
        return Send(context, Page);
    }

    public static async Task Send(HttpContext context, string file)
    {
        SetHeaders(context.Response, Path.GetExtension(file) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            _ => "image/png",
        });
        await using var content = typeof(PageFiles).Assembly.GetManifestResourceStream(file)!;
        context.Response.ContentLength = content.Length;
        await content.CopyToAsync(context.Response.Body, context.RequestAborted).ConfigureAwait(false);
    }

    public static void SetHeaders(HttpResponse response, string contentType)
    {
        response.ContentType = contentType;
        response.Headers.ContentSecurityPolicy = ContentSecurityPolicy;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers["Referrer-Policy"] = "no-referrer";

        // After an update of the package, browsers must not combine old and new files.
        response.Headers.CacheControl = "no-cache";
    }
}

using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Serves hhs.js and its runtime without authentication, because a login page needs them too.</summary>
internal static class WebFiles
{
    public static void Map(IEndpointRouteBuilder endpoints, string pattern, string? folder)
    {
        string root = Path.GetFullPath(folder ?? Path.Combine(AppContext.BaseDirectory, "hhs-web"));
        if (!Directory.Exists(root))
            endpoints.ServiceProvider.GetService<ILoggerFactory>()?.CreateLogger("Hhs").LogWarning(MissingFolderMessage + " ({Folder})", root);
        endpoints.MapMethods($"{pattern.TrimEnd('/')}/{{**file:file}}", ["GET", "HEAD"], http => Serve(http, root).ExecuteAsync(http)).AllowAnonymous()
            // Disable the output cache. It ignores the Vary header, and would serve a Brotli-compressed file even to clients that cannot decode it.
            .CacheOutput(policy => policy.NoCache());
    }

    /// <summary>Whether the file's name has a hash of its content, as in most files of the runtime.</summary>
    public static bool HasVersion(string path) => Regex.IsMatch(path, @"^_framework/.+\.\w{10}\.\w+$");

    /// <summary>The kinds of compressed copies that the client can decode, the smallest first.</summary>
    public static IEnumerable<(string Encoding, string Ending)> AcceptedCopies(HttpRequest request)
    {
        var accepted = request.GetTypedHeaders().AcceptEncoding.Where(encoding => encoding.Quality != 0);
        return Compressed.Where(copy => accepted.Any(encoding => encoding.Value == copy.Encoding));
    }

    private static IResult Serve(HttpContext http, string root)
    {
        if (!Directory.Exists(root)) return Results.Text(MissingFolderMessage, statusCode: StatusCodes.Status404NotFound);
        using var files = new PhysicalFileProvider(root);   // This provider refuses paths outside the root folder, which prevents path traversal.
        string name = (string)http.GetRouteValue("file")!;
        string? type = Path.GetExtension(name) switch { ".js" => "text/javascript", ".wasm" => "application/wasm", _ => null };
        if (type is null || files.GetFileInfo(name) is not { Exists: true, PhysicalPath: { } path }) return Results.NotFound();
        var headers = http.Response.Headers;
        var compressed = AcceptedCopies(http.Request).FirstOrDefault(copy => File.Exists(path + copy.Ending));
        (headers.ContentEncoding, headers.Vary, path) = (compressed.Encoding, "Accept-Encoding", path + compressed.Ending);
        // By default a service worker controls only the pages under its own URL path. This header lets it control all of the app's pages.
        if (name == "offline.js") headers["Service-Worker-Allowed"] = "/";
        bool hasVersion = HasVersion(name);
        headers.CacheControl = hasVersion ? "max-age=31536000, immutable" : "no-cache";
        // The ETag is a hash of the file's content, because length and modification time are not enough.
        // Two releases of dotnet.js can have the same length, and reproducible container images give all files the same time.
        return Results.File(path, type, entityTag: hasVersion ? null : new($"\"{Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}\""));
    }

    private static readonly (string Encoding, string Ending)[] Compressed = [("br", ".br"), ("gzip", ".gz")];
    private const string MissingFolderMessage =
        "hhs.js is not served: its folder is missing. The package Hhs.Hosting adds hhs-web to web projects; or set WebFolder";
}

using System.Text.RegularExpressions;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.FileProviders;

/// <summary>Serves wwwroot, and then hhs.js with its runtime. They share one URL path, because a service worker controls only its own folder.</summary>
internal static class SiteFiles
{
    public static void UseSiteFiles(this WebApplication app, IFileProvider runtime)
    {
        app.UseDefaultFiles();
        app.UseStaticFiles(new StaticFileOptions { OnPrepareResponse = file => file.Context.Response.Headers.CacheControl = "no-cache" });
        app.Use((http, next) =>
        {
            ChooseCompressedCopy(http.Request, runtime);
            return next(http);
        });
        app.UseStaticFiles(new StaticFileOptions { FileProvider = runtime, ServeUnknownFileTypes = true, OnPrepareResponse = SetRuntimeHeaders });
    }

    private static void ChooseCompressedCopy(HttpRequest request, IFileProvider runtime)
    {
        var accepted = request.GetTypedHeaders().AcceptEncoding.Where(encoding => encoding.Quality != 0).Select(encoding => encoding.Value);
        foreach (var (encoding, ending) in Copies)
        {
            string copy = request.Path.Value + ending;
            if (!accepted.Contains(encoding) || !runtime.GetFileInfo(copy).Exists) continue;
            request.Path = new(copy);
            return;
        }
    }

    private static void SetRuntimeHeaders(StaticFileResponseContext served)
    {
        var headers = served.Context.Response.Headers;
        string name = served.File.Name;
        if (Array.Find(Copies, copy => copy.Ending == Path.GetExtension(name)).Encoding is { } encoding)
        {
            name = Path.GetFileNameWithoutExtension(name);
            headers.ContentEncoding = encoding;
        }
        if (ContentTypes.TryGetContentType(name, out string? type)) headers.ContentType = type;
        headers.Vary = "Accept-Encoding";

        // Scripts of two releases do not work together, so browsers must revalidate each file that has no version in its name.
        bool hasVersion = Regex.IsMatch(name, @"\.\w{10}\.(js|wasm)$");
        headers.CacheControl = hasVersion ? "max-age=31536000, immutable" : "no-cache";
    }

    private static readonly (string Encoding, string Ending)[] Copies = [("br", ".br"), ("gzip", ".gz")];
    private static readonly FileExtensionContentTypeProvider ContentTypes = new();
}

using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Hhs.Hosting;

/// <summary>Answers the requests for the files of a group's app.</summary>
internal sealed class GroupAppEndpoint(GroupAppFiles files, GroupAppPage page, GroupAppRelease release)
{
    public Task ServeAsync(HttpContext http) => Serve(http).ExecuteAsync(http);

    private IResult Serve(HttpContext http)
    {
        string path = (string?)http.GetRouteValue("file") ?? "";
        if (path.Length == 0 || path.EndsWith('/')) path += GroupAppPage.Html;
        if (GroupAppFiles.TypeOf(path) is not { } type || Find(path, http.Request) is not { } file) return Results.NotFound();

        var headers = http.Response.Headers;
        headers.ContentEncoding = file.Compression;
        headers.Vary = "Accept-Encoding";
        headers.XContentTypeOptions = "nosniff";
        // Scripts of two releases do not work together, so browsers must revalidate each file that has no version in its name.
        headers.CacheControl = WebFiles.HasVersion(path) ? "max-age=31536000, immutable" : "no-cache";

        // Unlike UseStaticFiles, this compares If-None-Match weakly. nginx makes the ETag weak when it compresses a file.
        return Results.Stream(file.Open(), type, entityTag: new($"\"{file.Hash}\""), enableRangeProcessing: true);
    }

    private GroupAppFile? Find(string path, HttpRequest request) =>
        path == GroupAppRelease.Address ? release.Make() : files.FindOwn(path) ?? page.Find(path) ?? FindInLibrary(path, request);

    private GroupAppFile? FindInLibrary(string path, HttpRequest request)
    {
        foreach (var (encoding, ending) in WebFiles.AcceptedCopies(request))
        {
            if (files.FindInLibrary(path + ending) is { } copy) return copy with { Compression = encoding };
        }
        return files.FindInLibrary(path);
    }
}

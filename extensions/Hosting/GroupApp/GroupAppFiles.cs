using System.Collections.Concurrent;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.FileProviders;

namespace Hhs.Hosting;

/// <summary>Finds the files of a group's app: its own in <c>wwwroot</c>, and the library's scripts in <c>hhs-web</c>.</summary>
/// <remarks>Both share one URL path, because a service worker controls only its own folder. The providers refuse paths that leave their folders.</remarks>
internal sealed class GroupAppFiles : IDisposable
{
    private readonly IFileProvider _own;
    private readonly PhysicalFileProvider _library;

    // The key ignores case, so that requests cannot add entries for one file on Windows or macOS.
    private readonly ConcurrentDictionary<string, (FileVersion Version, string Hash)> _hashes = new(StringComparer.OrdinalIgnoreCase);

    public GroupAppFiles(IWebHostEnvironment environment, GroupAppSettings settings)
    {
        if (!Directory.Exists(settings.WebFolder))
        {
            throw new InvalidOperationException(
                $"hhs.js is not served: {settings.WebFolder} is missing. The package Hhs.Hosting adds it to web projects; or set GroupApp:WebFolder");
        }
        _own = environment.WebRootFileProvider;
        _library = new(settings.WebFolder);
    }

    public GroupAppFile? FindOwn(string path) => Find(_own.GetFileInfo(path));

    public GroupAppFile? FindInLibrary(string path) => Find(_library.GetFileInfo(path));

    public IEnumerable<string> ListOwn(long bytesMax) => List(_own, "", bytesMax);

    public IEnumerable<string> ListLibrary() => List(_library, "", long.MaxValue);

    /// <summary>Returns the content type of a path, or null for a kind of file that is not served.</summary>
    public static string? TypeOf(string path) => ContentTypes.TryGetContentType(path, out string? type) ? type : null;

    public void Dispose() => _library.Dispose();

    private static IEnumerable<string> List(IFileProvider files, string folder, long bytesMax) => files.GetDirectoryContents(folder)
        .Where(entry => entry.IsDirectory || entry.Length <= bytesMax)
        .SelectMany(entry => entry.IsDirectory ? List(files, $"{folder}{entry.Name}/", bytesMax) : [folder + entry.Name]);

    private GroupAppFile? Find(IFileInfo file)
    {
        if (!file.Exists || file.IsDirectory) return null;
        if (file.PhysicalPath is not { } path) return GroupAppFile.Of(file.CreateReadStream);
        var version = new FileVersion(path, file.Length, file.LastModified);
        if (!_hashes.TryGetValue(path, out var known) || known.Version != version)
            _hashes[path] = known = (version, GroupAppFile.Of(file.CreateReadStream).Hash);
        return new(known.Hash, file.CreateReadStream);
    }

    private static readonly FileExtensionContentTypeProvider ContentTypes = new();

    private readonly record struct FileVersion(string Path, long Length, DateTimeOffset Time);
}

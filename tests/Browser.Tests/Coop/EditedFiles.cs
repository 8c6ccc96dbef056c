using System.Text;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Primitives;

namespace Hhs.Browser.Tests.Coop;

/// <summary>A site's files, of which a test replaces or adds some. The keys of <paramref name="edits"/> start with a slash.</summary>
internal sealed class EditedFiles(IReadOnlyDictionary<string, string> edits, IFileProvider files) : IFileProvider
{
    public IFileInfo GetFileInfo(string subpath) =>
        edits.TryGetValue($"/{subpath}", out string? text) ? new Edit(subpath, text) : files.GetFileInfo(subpath);

    // The site lists its files only to learn their paths, so the root may list the edits of all folders.
    public IDirectoryContents GetDirectoryContents(string subpath) => subpath.Length > 0
        ? files.GetDirectoryContents(subpath)
        : new Listing([.. files.GetDirectoryContents(""), .. edits.Select(edit => new Edit(edit.Key[1..], edit.Value))]);

    public IChangeToken Watch(string filter) => files.Watch(filter);

    private sealed class Listing(IEnumerable<IFileInfo> entries) : List<IFileInfo>(entries), IDirectoryContents
    {
        bool IDirectoryContents.Exists => true;
    }

    private sealed record Edit(string Name, string Text) : IFileInfo
    {
        public bool Exists => true;

        public bool IsDirectory => false;

        public DateTimeOffset LastModified => default;

        public long Length => Encoding.UTF8.GetByteCount(Text);

        public string? PhysicalPath => null;

        public Stream CreateReadStream() => new MemoryStream(Encoding.UTF8.GetBytes(Text));
    }
}

using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;

namespace Hhs.Packages.Tests;

/// <summary>What stands in a package.</summary>
internal sealed class Package(string file)
{
    private readonly XElement _metadata = Xml(file, entry => entry.EndsWith(".nuspec", StringComparison.Ordinal)).Elements().Single();

    public string Id => Text("id");

    /// <summary>An element of the metadata; empty if there is none.</summary>
    public string Text(string name) => (string?)_metadata.Elements().SingleOrDefault(e => e.Name.LocalName == name) ?? "";

    /// <summary>The packages that it needs, with the range of their versions.</summary>
    public IReadOnlyDictionary<string, string> Dependencies => _metadata.Descendants().Where(e => e.Name.LocalName == "dependency")
        .ToDictionary(e => (string)e.Attribute("id")!, e => (string)e.Attribute("version")!);

    public IReadOnlyList<string> Files
    {
        get
        {
            using var zip = ZipFile.OpenRead(file);
            return [.. zip.Entries.Select(e => e.FullName)];
        }
    }

    public bool IsLibrary => Files.Contains(LibraryPath);

    /// <summary>The assemblies that the library's <c>InternalsVisibleTo</c> attributes name.</summary>
    public IEnumerable<string> ReadFriends()
    {
        using var zip = ZipFile.OpenRead(file);
        using var entry = zip.GetEntry(LibraryPath)!.Open();
        using var bytes = new MemoryStream();
        entry.CopyTo(bytes);
        bytes.Position = 0;
        using var library = new PEReader(bytes);
        var metadata = library.GetMetadataReader();
        foreach (var attribute in metadata.GetAssemblyDefinition().GetCustomAttributes().Select(metadata.GetCustomAttribute))
        {
            if (attribute.Constructor.Kind != HandleKind.MemberReference) continue;
            var type = (TypeReferenceHandle)metadata.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Parent;
            if (metadata.GetString(metadata.GetTypeReference(type).Name) != "InternalsVisibleToAttribute") continue;
            var arguments = metadata.GetBlobReader(attribute.Value);
            arguments.Offset = 2;   // after the prolog
            yield return arguments.ReadSerializedString()!;
        }
    }

    public string Read(string path)
    {
        using var zip = ZipFile.OpenRead(file);
        using var reader = new StreamReader(zip.GetEntry(path)!.Open());
        return reader.ReadToEnd();
    }

    /// <summary>What the editor shows for a type of the library.</summary>
    public string SummaryOf(string type) => ((string?)XElement.Parse(Read($"lib/net11.0/{Id}.xml"))
        .Descendants("member").SingleOrDefault(m => (string?)m.Attribute("name") == $"T:{type}")?.Element("summary") ?? "").Trim();

    private string LibraryPath => $"lib/net11.0/{Id}.dll";

    private static XElement Xml(string file, Predicate<string> which)
    {
        using var zip = ZipFile.OpenRead(file);
        using var entry = zip.Entries.Single(e => which(e.FullName)).Open();
        return XElement.Load(entry);
    }
}

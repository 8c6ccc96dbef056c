using System.IO.Compression;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Node;
using Hhs.Cluster;
using Hhs.Cluster.Tests;
using Hhs.Files;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfNodes() =>
    [
        new("node-message", [], () => MessageSamples.OfNodes.Where(message => !IsOfFacade(Relay.Value.Manifest(message))).Select(message => Named(Relay.Value.Manifest(message), Relay.Value.ToBinary(message))),
            bytes => ReadMessage(bytes, (read, manifest) => IsOfFacade(manifest) ? throw new InvalidDataException("not tested") : Relay.Value.FromBinary(read, manifest), message => Named(Relay.Value.Manifest(message), Relay.Value.ToBinary(message)))) { BytesPerByte = 400 },
        new("singleton-message", [], () => MessageSamples.OfSingletons.Select(message => Named(SingletonFormats.All.Manifest(message), SingletonFormats.All.Write(message))),
            bytes => ReadMessage(bytes, (read, manifest) => SingletonFormats.All.Read(read, manifest), message => Named(SingletonFormats.All.Manifest(message), SingletonFormats.All.Write(message)))) { BytesPerByte = 400 },
        new("archive-import", [], () => Archives.Value, bytes => Import(WithNames(bytes))) { BytesPerByte = 4_000, BytesFree = 4 << 20, Pace = 400 },
    ];

    // Hyperion, which reads these, takes as much memory as a length says, up to 2 GiB: nodes of a cluster trust one another that far.
    private static bool IsOfFacade(string manifest) => manifest.EndsWith("to-object-1", StringComparison.Ordinal);

    private static readonly Lazy<RelaySerializer> Relay = new(() =>
        new((ExtendedActorSystem)ActorSystem.Create("fuzz", ConfigurationFactory.ParseString("hhs.cluster.allowed-assemblies = []\nakka.loglevel = OFF\nakka.stdout-loglevel = OFF"))));

    private static readonly Lazy<HhsNode> Importing = new(() => HhsNode.StartAsync(new()).GetAwaiter().GetResult());

    private static readonly Lazy<byte[][]> Archives = new(() => Task.Run(async () =>
    {
        await using var node = await HhsNode.StartAsync(new());
        var team = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var notes = await node.Objects.CreateAsync<LogHandle>(authority: team.Require(("append", "write")));
        var map = await node.Objects.CreateAsync<RecordHandle>();
        await map.SetAsync("name", "Ann");
        await map.SetAsync("name", "Bob");
        return new[] { await ExportAsync(node, map.Id), await ExportAsync(node, notes.Id) };
    }).GetAwaiter().GetResult());

    private static async Task<byte[]> ExportAsync(HhsNode node, ContentHash id)
    {
        using var packed = new MemoryStream();
        await new ArchiveExport(node.Journal, packed, progress: null, cancel: default).WriteAsync([id]);
        using var text = new MemoryStream();
        await new GZipStream(new MemoryStream(packed.ToArray()), CompressionMode.Decompress).CopyToAsync(text);
        return text.ToArray();
    }

    // A message with its manifest in front, which travels beside it.
    private static byte[] Named(string manifest, byte[] message) => [.. Utf8(manifest), (byte)'\n', .. message];

    private static Reading ReadMessage(byte[] bytes, Func<byte[], string, object> read, Func<object, byte[]> write)
    {
        int end = Math.Max(0, Array.IndexOf(bytes, (byte)'\n'));
        try
        {
            object message = read(bytes[Math.Min(bytes.Length, end + 1)..], Text(bytes[..end]));
            return Reading.Taken(() => write(message), message.GetType().Name);
        }
        catch (InvalidDataException refused)
        {
            return Reading.Refused(refused.Message);
        }
    }

    private static Reading Import(byte[] text)
    {
        using var packed = new MemoryStream();
        using (var to = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true)) to.Write(text);
        packed.Position = 0;
        return Task.Run(async () =>
        {
            var report = await new ArchiveImport(Importing.Value, Importing.Value.Journal, packed, progress: null, cancel: default).ReadAsync();
            // The next input finds none of it.
            foreach (var one in report.Objects.Where(one => one.New > 0).Reverse()) await Importing.Value.Objects.DropAsync(one.Id);
            return report.Stopped switch
            {
                null => Reading.Taken(null, $"{report.Objects.Count} {report.Objects.Sum(one => one.New)}"),
                InvalidDataException or HhsException => Reading.Refused(report.Stopped.Message),
                var failure => throw new InvalidOperationException("the import failed", failure),
            };
        }).GetAwaiter().GetResult();
    }

    // The archive with the names that its entries and objects have now: without them no changed entry would get to its object.
    private static byte[] WithNames(byte[] archive)
    {
        string[] lines = Text(archive).Split('\n');
        var names = new Dictionary<ContentHash, ContentHash>();
        ContentHash Now(ContentHash name) => names.GetValueOrDefault(name, name);
        for (int i = 0; i + 1 < lines.Length; i++)
        {
            if (!LiteralReader.TryRead(Utf8(lines[i]), out var line, out _) || line is not Literal.Map map || !Header.TryRead(map[ArchiveExport.Header], out var header, out _)) continue;
            if (!LiteralReader.TryRead(Utf8(lines[i + 1]), out var payload, out _)) continue;
            var entry = Entry.Make(payload, Position.Of([.. header.PrevEntryHashes.Select(Now)]));
            if (ContentHash.TryParse(map.Text(ArchiveExport.Entry) ?? "", out var old)) names[old] = entry.Hash;
            lines[i] = $"{{\"{ArchiveExport.Entry}\":\"{entry.Hash}\",\"{ArchiveExport.Header}\":{System.Text.Encoding.UTF8.GetString(Bytes(entry.Header.Write))}}}";
        }
        for (int i = 0; i < lines.Length; i++)
        {
            if (LiteralReader.TryRead(Utf8(lines[i]), out var line, out _) && line is Literal.Map map && ContentHash.TryParse(map.Text(ArchiveExport.Object) ?? "", out var id) && names.ContainsKey(id))
                lines[i] = System.Text.Encoding.UTF8.GetString(JsonText.Write(map.With(ArchiveExport.Object, Now(id).ToString())));
        }
        return Utf8(string.Join('\n', lines));
    }
}

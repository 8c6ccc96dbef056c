using System.Security.Cryptography;
using Hhs.Actors.Journal;
using Hhs.Model.Types.Attachments;
using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

/// <c>hhs demo --scenario photos</c>: a phone sends attachments of a private map to a laptop, through a relay that cannot read them.
internal sealed class PhotosDemo(DemoStage stage)
{
    private readonly DemoNode _phone = stage.Add("phone"), _laptop = stage.Add("laptop"), _relay = stage.Add("relay", "relay --listen ws://127.0.0.1:0");
    private readonly Dictionary<string, byte[]> _files = SampleFiles.ToDictionary(file => file.Name, file => RandomNumberGenerator.GetBytes(file.Size));

    public async Task<int> RunAsync()
    {
        stage.Announce("A phone, a laptop and a relay start. None is connected.");
        await ((DemoNode[])[_phone, _laptop, _relay]).EachAsync(node => node.StartAsync());

        stage.Announce("Offline, the phone attaches files of random bytes to an end-to-end encrypted map.");
        string plants = (await _phone.DoAsync("create record plants --private")).Last.Text("id");
        foreach (var (name, bytes) in _files)
        {
            await File.WriteAllBytesAsync(Path.Combine(_phone.Folder, name), bytes, stage.Cancel);
            await _phone.DoInFolderAsync($"set plants {Path.GetFileNameWithoutExtension(name)} Photo --file {name}");
        }
        string phrase = (await _phone.DoAsync("id --words")).Last.Text("words");

        stage.Announce("The phone meets the relay, hands all over, and is switched off.");
        await _phone.DoAsync($"join plants --peer {_relay.Address} --until-synced");
        await _phone.KillAsync();

        stage.Announce("The laptop gets the map by the recovery phrase. Files of up to 10 MiB follow by themselves.");
        await _laptop.DoAsync($"device add --peer {_relay.Address}", input: phrase);
        await _laptop.DoAsync($"join {plants} --peer {_relay.Address} --until-synced");
        var listed = (await _laptop.DoAsync("attachments plants")).Lines;
        var autoDownloaded = listed.Where(line => line.Number("here") == line.Number("size")).Select(line => line.Text("name")).ToHashSet();

        stage.Announce("The laptop asks for the rest, and saves all as files.");
        string pictures = Directory.CreateDirectory(Path.Combine(_laptop.Folder, "pictures")).FullName;
        await _laptop.DoInFolderAsync("fetch plants --all --to pictures");

        stage.Announce("The files are compared, and the relay's store is searched for any 16 bytes of them.");
        await _relay.KillAsync();
        var search = new ByteSearch([.. _files.Values]);
        long stored = SearchRelay(search);
        Photo[] photos = [.. _files.Select(file => new Photo(
            file.Key, file.Value.Length, autoDownloaded.Contains(file.Key), HasContent(Path.Combine(pictures, file.Key), file.Value),
            search.HasFound(file.Value)))];
        return PrintResult(photos, stored);
    }

    private static bool HasContent(string path, byte[] bytes) => File.Exists(path) && File.ReadAllBytes(path).AsSpan().SequenceEqual(bytes);

    // Searches the relay's store for unencrypted file contents, and returns the total size of the stored attachment pieces in bytes.
    // It scans the raw store files, and also each decoded piece, because compression or Base64 would hide a match in the raw files.
    private long SearchRelay(ByteSearch search)
    {
        foreach (string file in Directory.GetFiles(_relay.Folder, $"{JournalStore.FileName}*")) search.Scan(File.ReadAllBytes(file));
        using var journal = JournalStore.Open(new(), _relay.Folder);
        long stored = 0;
        foreach (var id in journal.Objects.Select(each => each.ObjectId))
        {
            foreach (var entry in journal.ReadIndex(id).ToList())
            {
                if (!journal.TryReadPayload(id, entry.Header.Hash, out var json) || !AttachmentPayloads.TryReadPiece(json, out byte[]? ciphertext)) continue;
                search.Scan(ciphertext);
                stored += ciphertext.Length;
            }
        }
        return stored;
    }

    private int PrintResult(Photo[] photos, long stored)
    {
        stage.Table(["file", "size", "came", "on the laptop", "in the relay's store"], photos.Select(photo => (string[])
        [
            photo.Name, DemoScreen.Bytes(photo.Size), photo.CameByItself ? "by itself" : "when asked for",
            photo.IsSame ? "byte for byte" : "DIFFERENT", photo.IsReadable ? "READABLE" : "no 16 bytes",
        ]));
        string? fault = true switch
        {
            _ when !photos.All(photo => photo.IsSame) => "the laptop LACKS a file, or has other bytes",
            _ when photos.Any(photo => photo.IsReadable) => "the relay CAN READ a file",
            _ when stored < photos.Sum(photo => photo.Size) => "the relay has NOT KEPT all",
            _ => null,
        };
        string verdict = fault ?? "the laptop has every file, and the relay can read none";
        return stage.PrintResult(fault is null, verdict, new { files = photos, relayBytes = stored },
            $"The relay stores {DemoScreen.Bytes(stored)} of pieces.");
    }

    private sealed record Photo(string Name, int Size, bool CameByItself, bool IsSame, bool IsReadable);

    private static readonly (string Name, int Size)[] SampleFiles = [("fern.jpg", 2_483_120), ("moss.jpg", 700_001),
        ("oak.pdf", 900), ("storm.mp4", 11_000_000)];
}

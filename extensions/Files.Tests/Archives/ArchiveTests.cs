using System.IO.Compression;
using System.Reflection;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Set;

namespace Hhs.Files.Tests.Archives;

public sealed class ArchiveTests : Scratch
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_archive_carries_an_object_and_its_permissions_object_to_another_store()
    {
        var team = await Node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        await team.GrantAsync(Node.KeyId, "write");
        var notes = await Node.Objects.CreateAsync<LogHandle>(authority: team.Require(("append", "write")));
        for (int i = 0; i < 600; i++) await notes.AppendAsync($"note {i}");
        var written = await Node.ExportArchiveAsync([notes.Id], At("notes.hhs"));
        Assert.Equal([team.Id, notes.Id], written.Objects.Select(o => o.Id));
        await using var other = await HhsNode.StartAsync(new());
        var read = await other.ImportArchiveAsync(At("notes.hhs"));
        Assert.Null(read.Stopped);
        Assert.Equal(written.Objects.Select(o => (o.Id, o.Entries)), read.Objects.Select(o => (o.Id, o.New)));
        var copy = await other.OpenAsync<LogHandle>(notes.Id);
        Assert.Equal((await notes.RecordsAsync()).Select(r => r.Entry), (await copy.RecordsAsync()).Select(r => r.Entry));
        Assert.All((await other.ImportArchiveAsync(At("notes.hhs"))).Objects, o => Assert.Equal(0, o.New));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_archive_reader_accepts_the_longest_valid_entry_header()
    {
        string names = string.Join(',', Enumerable.Range(0, Limits.PrevEntryHashesReadMax).Select(i => $"\"{ContentHash.Of(BitConverter.GetBytes(i))}\":\"\""));
        var lines = new ArchiveLines(new MemoryStream(Encoding.UTF8.GetBytes($"{{\"header\":{{{names}}}}}\n")));
        Assert.IsType<Literal.Map>(await lines.NextAsync(TestContext.Current.CancellationToken));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Importing_a_damaged_archive_reports_the_stored_entries_and_an_intact_copy_adds_the_rest()
    {
        var set = await Node.Objects.CreateAsync<SetHandle>();
        for (int i = 0; i < 400; i++) await set.AddAsync($"element {i}");
        await Node.ExportArchiveAsync([set.Id], At("whole.hhs"));
        byte[] whole = await File.ReadAllBytesAsync(At("whole.hhs"));
        string[] lines = Unpack(whole).Split('\n');
        var damaged = new Dictionary<string, byte[]>
        {
            ["cut off"] = whole[..(whole.Length / 2)],
            ["a bit"] = [.. whole[..(whole.Length / 2)], (byte)(whole[whole.Length / 2] ^ 1), .. whole[((whole.Length / 2) + 1)..]],
            ["a payload"] = Pack(string.Join('\n', lines).Replace("element 300", "element x", StringComparison.Ordinal)),
            ["a line less"] = Pack(string.Join('\n', lines.Where((_, i) => i is not (300 or 301)))),
            ["no end"] = Pack(string.Join('\n', lines[..^2]) + "\n"),
            ["half a line"] = Pack(string.Join('\n', lines[..200]) + "\n{\"entry\":"),
            ["not JSON"] = Pack(string.Join('\n', lines[..200]) + "\nhello\n"),
            ["a long line"] = Pack(string.Join('\n', lines[..200]) + "\n" + new string('x', 5 << 20)),
        };
        foreach (var (what, bytes) in damaged)
        {
            await using var other = await HhsNode.StartAsync(new());
            await File.WriteAllBytesAsync(At("damaged.hhs"), bytes);
            var report = await other.ImportArchiveAsync(At("damaged.hhs"));
            Assert.True(report.Stopped is InvalidDataException or HhsException, $"{what}: {report.Stopped}");
            int stored = report.Objects[0].New;
            Assert.Equal(stored, await EntriesAsync((await other.OpenAsync<SetHandle>(set.Id)).Object));
            Assert.Equal(401 - stored, (await other.ImportArchiveAsync(At("whole.hhs"))).Objects[0].New);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Archive_import_refuses_an_invalid_entry_and_a_first_entry_that_does_not_match_the_object_id()
    {
        var create = Entry.Make(SetPayloads.Create(new SetOptions { Seed = "x" }, forOriginals: false), Position.Empty);
        var wrong = Entry.Make(Literal.Map.Of(("action", "explode")), [create.Hash]);
        var other = Entry.Make(SetPayloads.Create(new SetOptions { Seed = "y" }, forOriginals: false), Position.Empty);
        await File.WriteAllBytesAsync(At("a.hhs"), Pack(Archive(create.Hash.ToString(), create, wrong)));
        var report = await Node.ImportArchiveAsync(At("a.hhs"));
        Assert.IsType<HhsException>(report.Stopped);
        Assert.Equal(1, report.Objects[0].New);
        await File.WriteAllBytesAsync(At("b.hhs"), Pack(Archive(other.Hash.ToString(), create)));
        report = await Node.ImportArchiveAsync(At("b.hhs"));
        Assert.Contains("whose hash is the object's id", report.Stopped!.Message, StringComparison.Ordinal);
        Assert.Equal([create.Hash], (await Node.Objects.ListAsync()).Select(o => o.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Entries_that_depend_on_a_later_entry_of_the_archive_are_imported()
    {
        var create = Entry.Make(SetPayloads.Create(new SetOptions { Seed = "lists", ContentType = SetType.Id, AcceptUpdateForDeleted = true }), Position.Empty);
        var list = Entry.Make(SetPayloads.Add(SetPayloads.Create(new SetOptions { Seed = "list" })), [create.Hash]);
        var chain = new List<Entry> { create };
        for (int i = 0; i < 700; i++) chain.Add(Entry.Make(SetPayloads.Update(list.Hash, SetPayloads.Add($"{i}")), [chain[^1].Hash]));
        await File.WriteAllBytesAsync(At("a.hhs"), Pack(Archive(create.Hash.ToString(), [.. chain, list])));
        var report = await Node.ImportArchiveAsync(At("a.hhs"));
        Assert.Null(report.Stopped);
        Assert.Equal(702, report.Objects[0].New);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(11_000, 1)]
    [InlineData(40, 1_000_000)]
    public async Task Archive_import_stops_when_too_many_entries_wait_for_a_missing_predecessor(int count, int size)
    {
        var create = Entry.Make(SetPayloads.Create(new SetOptions { Seed = "x" }, forOriginals: false), Position.Empty);
        var waiting = Enumerable.Range(0, count).Select(i => Entry.Make(SetPayloads.Add($"{i}{new string('x', size)}"), [ContentHash.Of("nowhere"u8)]));
        await File.WriteAllBytesAsync(At("a.hhs"), Pack(Archive(create.Hash.ToString(), [create, .. waiting])));
        var report = await Node.ImportArchiveAsync(At("a.hhs"));
        Assert.Contains("it builds on an entry that is not here", report.Stopped!.Message, StringComparison.Ordinal);
        Assert.Equal(1, report.Objects[0].New);
        Assert.InRange(report.Objects[0].Entries, 2, count);   // the rest was not read
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Objects_of_an_unknown_type_can_be_imported_and_exported()
    {
        var create = Entry.Make(Literal.Map.Of(("action", "create"), ("type", "acme/poll_v1"), ("seed", "x")), Position.Empty);
        var vote = Entry.Make(Literal.Map.Of(("action", "vote"), ("for", "pizza")), [create.Hash]);
        await File.WriteAllBytesAsync(At("a.hhs"), Pack(Archive(create.Hash.ToString(), create, vote)));
        Assert.Equal(2, (await Node.ImportArchiveAsync(At("a.hhs"))).Objects[0].New);
        Assert.Equal(2, (await Node.ExportArchiveAsync([create.Hash], At("b.hhs"))).Objects[0].Entries);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_archive_keeps_the_TypeScript_version_of_an_object_and_an_unknown_version_is_refused()
    {
        foreach (string rules in new[] { "v0.1.0", "662b96b", "662b96b?", "d3c0937" })
        {
            var spelling = rules != "d3c0937" ? Hhs.Model.Spelling.Rfc8785 : Hhs.Model.Spelling.D3c0937;
            var create = Entry.Make(SetPayloads.Create(new SetOptions { Seed = rules }), Position.Empty, spelling);
            var add = Entry.Make(SetPayloads.Add("one\ntwo"), [create.Hash], spelling);
            string old = Archive(create.Hash.ToString(), create, add), named = old.Replace($"{create.Hash}\"}}\n", $"{create.Hash}\",\"rules\":\"{rules}\"}}\n", StringComparison.Ordinal);
            Assert.Equal((2, rules == "d3c0937" ? rules : "v0.1.0"), await AgainAsync(named));
            Assert.Equal((2, "d3c0937"), await AgainAsync(old));   // An archive that names no rules has the oldest.

            await File.WriteAllBytesAsync(At("later.hhs"), Pack(named.Replace($":\"{rules}\"}}", ":\"0123456\"}", StringComparison.Ordinal)));
            Assert.Contains("newer release", (await Node.ImportArchiveAsync(At("later.hhs"))).Stopped!.Message, StringComparison.Ordinal);

            async Task<(int Version, string? Rules)> AgainAsync(string text)
            {
                await using var other = await HhsNode.StartAsync(new());
                await File.WriteAllBytesAsync(At("a.hhs"), Pack(text));
                Assert.Equal(2, (await other.ImportArchiveAsync(At("a.hhs"))).Objects[0].New);
                await other.ExportArchiveAsync([create.Hash], At("b.hhs"));
                string[] lines = Unpack(await File.ReadAllBytesAsync(At("b.hhs"))).Split('\n');
                return (lines[0][^2] - '0', lines[1].Split("\"rules\":\"") is [_, var said] ? said[..^2] : null);
            }
        }
    }

    // Of ten thousand objects each took as long as all their names.
    [Fact(Timeout = Hang.Test)]
    public async Task Archive_export_and_import_read_the_names_of_the_store_only_once()
    {
        var ids = new List<ContentHash>();
        for (int i = 0; i < 20; i++) ids.Add((await (await Node.MapAsync<int>($"map {i}")).RecordAsync()).Id);
        Assert.Equal(1, await ReadsAsync(Node.Journal, async journal =>
        {
            using var file = File.Create(At("all.hhs"));
            await new ArchiveExport(journal, file, progress: null, default).WriteAsync(ids);
        }));
        await using var other = await HhsNode.StartAsync(new());
        for (int again = 0; again < 2; again++)
        {
            Assert.Equal(1, await ReadsAsync(other.Journal, async journal =>
            {
                using var file = File.OpenRead(At("all.hhs"));
                Assert.All((await new ArchiveImport(other, journal, file, progress: null, default).ReadAsync()).Objects, o => Assert.StartsWith("map ", o.Name, StringComparison.Ordinal));
            }));
        }
    }

    private static async Task<int> ReadsAsync(IJournal journal, Func<IJournal, Task> work)
    {
        var counted = DispatchProxy.Create<IJournal, Counted>();
        ((Counted)(object)counted).Below = journal;
        await work(counted);
        return ((Counted)(object)counted).Reads;
    }

    public class Counted : DispatchProxy
    {
        internal IJournal Below { get; set; } = null!;

        internal int Reads { get; private set; }

        protected override object? Invoke(MethodInfo? method, object?[]? arguments)
        {
            if (method!.Name == nameof(IJournal.Settings)) Reads++;
            return method.Invoke(Below, arguments);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task CSV_empty_and_unrelated_gzip_files_are_not_recognized_as_archives()
    {
        Assert.False(ArchiveFiles.IsArchive(Write("a.csv", "a,b\n")));
        Assert.False(ArchiveFiles.IsArchive(Write("empty", "")));
        await File.WriteAllBytesAsync(At("b.gz"), Pack("a,b\n"));
        Assert.False(ArchiveFiles.IsArchive(At("b.gz")));
        Assert.Contains("line 1 of the archive is damaged", (await Node.ImportArchiveAsync(At("b.gz"))).Stopped!.Message, StringComparison.Ordinal);
    }

    private static string Archive(string id, params Entry[] entries)
    {
        var text = new StringBuilder("{\"hhs-archive\":1}\n").Append(System.Globalization.CultureInfo.InvariantCulture, $"{{\"object\":\"{id}\"}}\n");
        foreach (var entry in entries)
        {
            var header = new JsonBuffer();
            entry.Header.Write(header);
            text.Append(System.Globalization.CultureInfo.InvariantCulture, $"{{\"entry\":\"{entry.Hash}\",\"header\":{Encoding.UTF8.GetString(header.Written)}}}\n{entry.Payload}\n");
        }
        return text.Append(System.Globalization.CultureInfo.InvariantCulture, $"{{\"end\":{entries.Length}}}\n").ToString();
    }

    private static byte[] Pack(string text)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest)) gzip.Write(Encoding.UTF8.GetBytes(text));
        return packed.ToArray();
    }

    private static string Unpack(byte[] packed)
    {
        using var gzip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        using var text = new StreamReader(gzip);
        return text.ReadToEnd();
    }
}

using System.Security.Cryptography;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Peer;

namespace Hhs.Node.Tests.Groups;

/// <summary>Searches a running <c>hhs relay</c>, which seals a group, for the group's secrets.</summary>
[Trait("Category", "Long")]
public sealed class RelayMemoryTests
{
    private const string Rules = """{ "maps": { "Posts": { "add": { "RULE": "true" } } } }""";

    private sealed record Post(string Text);

    private sealed record Forum(MapMember<Post> Posts);

    [Fact(Timeout = Hang.Test)]
    public async Task The_memory_and_the_files_of_a_sealing_relay_hold_no_plaintext_seed_or_key()
    {
        Platform.NeedsLinux("it reads /proc");
        using DataFolder server = new(), annsFolder = new(), bobsFolder = new();
        await using var relay = server.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await relay.LineWithAsync("listening"));
        await using HhsPeer ann = new() { Folder = annsFolder.Path, Peers = [address] }, bob = new() { Folder = bobsFolder.Path };
        string[] texts = [.. Enumerable.Range(0, 5).Select(_ => RandomNumberGenerator.GetHexString(32))];
        var (rule, post, secondPost, file, open) = (texts[0], texts[1], texts[2], texts[3], texts[4]);

        var ofAnn = await ann.Groups.OpenAsync<Forum>("forum", Rules.Replace("RULE", rule, StringComparison.Ordinal), cancel: Cancel);
        var ofBob = await bob.Groups.JoinAsync<Forum>("forum", await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await PostAsync(ofBob, post);
        await ofAnn.RemoveAsync(ofBob.Me, cancel: Cancel);
        await PostAsync(ofAnn, secondPost);
        await ann.Attachments.AddAsync(new MemoryStream(Encoding.UTF8.GetBytes(file)), $"{file}.txt", cancel: Cancel);
        await ann.Map<string>("unencrypted").PutAsync("text", open, Cancel);
        await ann.Map<string>("unencrypted").WhenSyncedAsync(Cancel);   // That shares it.
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));

        var (sought, publicKey) = await KeysOfAsync(ann, ofAnn.Id);
        foreach (var (name, text) in new[] { ("a rule", rule), ("Bob's post", post), ("Ann's post", secondPost), ("a file", file) })
            sought[name] = Encoding.UTF8.GetBytes(text);

        // The relay does hold these, so they show that the search works, also for UTF-16.
        (sought["a public key"], sought["an unencrypted item"]) = (publicKey, Encoding.UTF8.GetBytes(open));
        Assert.Equal(["a public key", "an unencrypted item"], Find(sought, ReadFiles(server)));
        sought["its folder in UTF-16"] = Encoding.Unicode.GetBytes(server.Path);
        Assert.Equal(["a public key", "an unencrypted item", "its folder in UTF-16"], Find(sought, ProcessMemory.Read(relay.Id, overlap: 1_024)));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static async Task PostAsync(IGroup<Forum> forum, string text)
    {
        var outcome = await forum.TransactAsync((all, tx) => tx.Put(all.Posts, text, new(text)), Cancel);
        Assert.True(await outcome.WhenFinalAsync(Cancel));
    }

    private static Task<(Dictionary<string, byte[]> Secrets, byte[] PublicKey)> KeysOfAsync(HhsPeer member, ContentHash group)
    {
        var peer = member.Opened;
        return peer.Loop.GetAsync(() =>
        {
            var replica = ((GroupMachine)((FullCopyDriver)peer.Replicas.GetOrOpen(group)).Machine.Group!.Machine).Context!.Replica;
            Dictionary<string, byte[]> secrets = new() { ["the group's secret"] = replica.Parts.Secrets.GroupSecret! };
            Assert.Equal(2, replica.Roster.Chapters.Count);
            foreach (var chapter in replica.Roster.Chapters)
            {
                var seed = replica.Parts.Seeds.Of(chapter)!;
                (secrets[$"seed {chapter.Index}"], secrets[$"key {chapter.Index}"]) = (seed.Bytes!, seed.Key!);
            }
            return (secrets, replica.Own.Reader!.Point.ToArray());
        });
    }

    // A lock file cannot be opened, but is empty.
    private static IEnumerable<ReadOnlyMemory<byte>> ReadFiles(DataFolder folder) =>
        new DirectoryInfo(folder.Path).EnumerateFiles("*", SearchOption.AllDirectories)
            .Where(file => file.Length > 0).Select(file => (ReadOnlyMemory<byte>)File.ReadAllBytes(file.FullName));

    private static string[] Find(Dictionary<string, byte[]> sought, IEnumerable<ReadOnlyMemory<byte>> chunks)
    {
        var forms = sought.SelectMany(each => FormsOf(each.Value).Select(form => (Name: each.Key, Bytes: form))).ToList();
        var written = chunks.Where(chunk => chunk.Span.ContainsAnyExcept((byte)0));
        var found = written.SelectMany(chunk => forms.Where(form => chunk.Span.IndexOf(form.Bytes) >= 0));
        return [.. found.Select(form => form.Name).Distinct().Order(StringComparer.Ordinal)];
    }

    // The store keeps records in Base64, where a value can begin at three offsets. Each form is sought as bytes and in UTF-16.
    private static IEnumerable<byte[]> FormsOf(byte[] value) =>
        Enumerable.Range(0, 3).Select(offset => Convert.ToBase64String(value, offset, (value.Length - offset) / 3 * 3))
            .Append(Encoding.Latin1.GetString(value))
            .SelectMany(text => new[] { Encoding.Latin1.GetBytes(text), Encoding.Unicode.GetBytes(text) });
}

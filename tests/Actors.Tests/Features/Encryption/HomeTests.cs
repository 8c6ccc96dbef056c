using System.Text.Json;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>What 24 words on paper bring back: all private objects of a person, on a machine that has nothing.</summary>
public sealed class HomeTests
{
    private static readonly HhsSettings Relaying = new() { Listen = [new Uri("ws://127.0.0.1:0")], Relay = new() { Enabled = true } };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void The_recovery_phrase_alone_determines_the_users_index_of_encrypted_objects_as_in_the_published_test_vector()
    {
        var person = SecretKey.FromSeed([.. Enumerable.Range(1, 32).Select(i => (byte)i)]);
        var create = HomeFirstEntries.Create(new(person));
        using var vector = JsonDocument.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Vectors", "private.json")));
        Assert.Equal(vector.RootElement.GetProperty("home").GetRawText(), create.Payload.ToString());
        Assert.Equal("KgkEGag2GOU668p4u/GZEIKB48JfE05UqgCSph3nQ84=", create.Hash.ToString());
        var journal = new MemoryJournal();
        new DeviceUser(journal, SecretKey.Generate(SystemRandom.Instance)).SwitchTo(person);
        Assert.Equal(create.Hash, PrivateObjects.HomeIn(journal));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Adding_a_device_updates_its_copy_of_an_object_from_before_its_user_became_a_member()
    {
        await using var devices = new Devices();
        await using var laptop = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tablet = await HhsNode.StartAsync(new());
        var owner = await devices.NewAsync();
        var diary = await Devices.TextAsync(owner, "diary", "zebras");
        await Devices.CarryAsync(owner, tablet, diary);
        // With these entries, the diary takes longer to download than the user's list of objects.
        for (int i = 0; i < 4000; i++) await Devices.WriteAsync(owner, diary, "x");
        await (await owner.OpenAsync(diary, Cancel)).AddMemberAsync(await laptop.Devices.CardAsync(Cancel), MemberRight.Write, Cancel);
        await Devices.CarryAsync(owner, laptop, diary);
        new LocalNames(laptop.Journal).Assign("diary", diary);
        await laptop.PrivateIndex.UpdateAsync();
        string words = await Devices.WriteDownAsync(laptop);

        tablet.Peers.Add(laptop.Address());
        Assert.Equal([diary], await tablet.Devices.AddAsync(words, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_all_devices_are_lost_the_recovery_phrase_restores_all_encrypted_objects_from_a_relay()
    {
        await using var relay = await HhsNode.StartAsync(Relaying);
        var connected = new HhsSettings { Peers = [relay.Address()] };
        string words;
        ContentHash diary, notes, others;
        await using (var laptop = await HhsNode.StartAsync(connected))
        {
            (diary, notes) = (await MakeAsync(laptop, "diary", "zebras"), await MakeAsync(laptop, "notes", "lions"));
            words = (await laptop.Devices.WordsAsync(Cancel))!;
            await laptop.Devices.ForgetWordsAsync(Cancel);
            await laptop.FlushToPeersAsync([diary, notes]);
            // Another device has given the same name to another object.
            await using var tablet = await HhsNode.StartAsync(connected);
            Assert.Equal(Sorted(diary, notes), Sorted([.. await tablet.Devices.AddAsync(words, Cancel)]));
            Assert.Equal(["diary", "notes"], NamesAt(tablet));
            others = await MakeAsync(tablet, "notes 2", "tigers");
            var names = new LocalNames(tablet.Journal);
            names.Assign("notes", others);
            names.Remove("notes 2");
            await tablet.FlushToPeersAsync([others]);
        }

        await using var phone = await HhsNode.StartAsync(connected);
        Assert.Equal(Sorted(diary, notes, others), Sorted([.. await phone.Devices.AddAsync(words, Cancel)]));
        Assert.Equal(["diary", "notes", "notes-2"], NamesAt(phone));
        foreach (var (id, text) in new[] { (diary, "zebras"), (notes, "lions"), (others, "tigers") })
            Assert.Equal(text, await (await phone.OpenAsync<TextHandle>(id, Cancel)).TextAsync());

        // Once more does no harm. A device that is gone had something that nobody else has.
        var home = await phone.OpenAsync<RecordHandle>(phone.PrivateIndex.Home.Id!.Value, Cancel);
        await home.SetAsync($"{relay.KeyId} {relay.KeyId}", Literal.Map.Of(("name", "draft")), Cancel);
        var impatient = new HostWithTimeout(phone.Runtime.Host, TimeSpan.FromMilliseconds(100));
        var again = await new OwnDevices(impatient, new(impatient)).AddAsync(OwnDevices.ParsePhrase(words)).ToListAsync(Cancel);
        Assert.Equal(["draft"], again.Where(one => one.WhyNot == HomeFetch.NoPeerHasIt).Select(one => one.Object.Name));
        Assert.Equal(3, again.Count(one => one.WhyNot is null));
        Assert.Equal(["diary", "notes", "notes-2"], NamesAt(phone));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_revoked_device_cannot_read_new_writes_in_an_object_that_the_revoking_device_does_not_have()
    {
        await using var laptop = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        var connected = new HhsSettings { Peers = [laptop.Address()] };
        await using HhsNode stolen = await HhsNode.StartAsync(connected), phone = await HhsNode.StartAsync(connected);
        var diary = await MakeAsync(laptop, "diary", "zebras");
        string words = (await laptop.Devices.WordsAsync(Cancel))!;
        await stolen.Devices.AddAsync(words, Cancel);
        await phone.Devices.AddAsync(words, Cancel);
        await phone.Objects.DropAsync(diary, Cancel);
        // Whoever has it writes into home that the laptop knows all there is to know.
        var home = await stolen.OpenAsync<RecordHandle>(stolen.PrivateIndex.Home.Id!.Value, Cancel);
        await home.SetAsync($"{diary} {laptop.KeyId}", Literal.Map.Of(("name", "diary"), ("devices", 99)), Cancel);
        await stolen.FlushToPeersAsync([]);

        Assert.Empty(await phone.Devices.RemoveAsync(words, stolen.KeyId, Cancel));
        Assert.Empty(await phone.Devices.RemoveAsync(words, stolen.KeyId, Cancel));   // twice does no harm
        await phone.FlushToPeersAsync([]);
        var hers = await laptop.OpenAsync<TextHandle>(diary, Cancel);
        await Eventually.Holds(async () =>
        {
            await laptop.PrivateIndex.UpdateAsync();
            return !(await hers.Object.MembersAsync(Cancel))[0].Devices.Contains(stolen.KeyId);
        }, "the laptop has heard of it, and said it in the diary");
        await hers.InsertAsync(0, "no ");
        var his = await stolen.OpenAsync<TextHandle>(diary, Cancel);
        await Eventually.Holds(async () => (await his.Object.StatusAsync(Cancel)).Entries == (await hers.Object.StatusAsync(Cancel)).Entries, "the thief has all entries");
        Assert.Equal("zebras", await his.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_users_index_of_encrypted_objects_is_not_created_before_the_first_encrypted_object()
    {
        await using var node = await HhsNode.StartAsync(new());
        await node.Objects.CreateAsync<TextHandle>();
        await node.Devices.CardAsync(Cancel);
        await node.PrivateIndex.UpdateAsync();
        Assert.Single(await node.Objects.ListAsync(Cancel));
        await node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        await node.PrivateIndex.UpdateAsync();
        Assert.Equal(3, (await node.Objects.ListAsync(Cancel)).Count);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Recovery_waits_for_a_slow_connection_although_the_app_creates_a_private_object_meanwhile()
    {
        await using var laptop = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var phone = await HhsNode.StartAsync(new());
        var diary = await MakeAsync(laptop, "diary", "zebras");
        await laptop.PrivateIndex.UpdateAsync();
        var words = OwnDevices.ParsePhrase((await laptop.Devices.WordsAsync(Cancel))!);
        var host = new HostWithTimeout(phone.Runtime.Host, Hang.Wait);

        var recovery = new OwnDevices(host, new(host)).SwitchUserAsync(words, Hang.Wait);
        await host.AskedForPeers.Task;
        await MakeAsync(phone, "notes", "lions");
        await phone.PrivateIndex.UpdateAsync();
        await Task.Delay(PersonHome.PeerJoinTimeout * 2, Cancel);   // the time that the connection takes
        phone.Peers.Add(laptop.Address());

        Assert.Contains((await recovery).Objects, one => one.Id == diary);
    }

    private sealed class HostWithTimeout(IPersonHost node, TimeSpan timeout) : IPersonHost
    {
        public TaskCompletionSource AskedForPeers { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IJournal Journal => node.Journal;

        public SecretKey Identity => node.Identity;

        public string DeviceName => node.DeviceName;

        public TimeSpan PeerTimeout => timeout;

        public Task<bool> HasPeersAsync()
        {
            AskedForPeers.TrySetResult();
            return Task.FromResult(true);
        }

        public Task<bool> IsConnectedAsync() => node.IsConnectedAsync();

        public Task<ObjectHandle> FollowAsync(ContentHash id) => node.FollowAsync(id);

        public void Unfollow(ContentHash id) => node.Unfollow(id);

        public Task ImportAsync(ContentHash id, IReadOnlyList<Entry> entries) => node.ImportAsync(id, entries);

        public Task NameAsync(string name, ContentHash id) => node.NameAsync(name, id);

        public Task DropAsync(ContentHash id) => node.DropAsync(id);

        public void Dial(ObjectInvitation invitation) => node.Dial(invitation);
    }

    private static async Task<ContentHash> MakeAsync(HhsNode node, string name, string text)
    {
        var made = await node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        await made.InsertAsync(0, text);
        new LocalNames(node.Journal).Assign(name, made.Id);
        return made.Id;
    }

    private static IEnumerable<string> NamesAt(HhsNode node) => new LocalNames(node.Journal).All.Select(name => name.Name);

    private static IEnumerable<ContentHash> Sorted(params ContentHash[] ids) => ids.Order();
}

using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Collections;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>One device joins as Eve and as Mallory, by two invitations. Ann closes Eve's invitation concurrently, so the device writes as Mallory.</summary>
public sealed class AuthorTests
{
    private readonly SimulatedDevice _ann = new("laptop", "ann"), _asEve = new("phone", "eve", seed: 1), _asMallory = new("phone", "mallory", seed: 2);

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("log"), InlineData("map"), InlineData("text"), InlineData("sequence"), InlineData("counter")]
    public async Task A_write_has_the_same_author_in_every_order_of_arrival_and_after_a_restart(string type)
    {
        await using OfflineDevice first = await OfflineDevice.StartAsync(), second = await OfflineDevice.StartAsync(), third = await OfflineDevice.StartAsync();
        OfflineDevice[] readers = [first, second, third];
        var (eve, mallory, closing) = await JoinTwiceAsync(type, readers);
        await _asMallory.Handle.ApplyAsync(WriteOf(type));

        var id = _ann.Handle.Id;
        IReadOnlyList<Entry>[][] orders = [[eve, mallory, closing], [mallory, eve, closing], [closing, eve, mallory]];
        foreach (var (reader, order) in readers.Zip(orders))
        {
            foreach (var entries in order.Append(_asMallory.LogOf(id))) await reader.Node.Runtime.Host.ImportAsync(id, entries);
            Assert.Equal([_asMallory.Person.Id], (await AuthorsAsync(type, await reader.Node.OpenAsync(id))).Distinct());
            await reader.RestartAsync(new() { IsOffline = true });
            Assert.Equal([_asMallory.Person.Id], (await AuthorsAsync(type, await reader.Node.OpenAsync(id))).Distinct());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_entry_of_a_device_keeps_the_person_that_the_device_had_when_it_wrote_the_entry()
    {
        var (eve, mallory, closing) = await JoinTwiceAsync("log", []);
        var asEve = await _asEve.Handle.ApplyAsync(WriteOf("log"));
        _asMallory.Hear(_asEve);
        var asMallory = await _asMallory.Handle.ApplyAsync(WriteOf("log"));
        var id = _ann.Handle.Id;
        foreach (var order in (IReadOnlyList<Entry>[][])[[eve, mallory, closing], [closing, mallory, eve]])
        {
            var relay = new SimulatedDevice("relay", "nobody");
            relay.Open(eve[0]);
            relay.Import(id, [.. order.SelectMany(entries => entries), .. _asMallory.LogOf(id)]);
            Assert.True(relay.TryGet(id, out var stored));
            Assert.Equal([_ann.Person.Id, _ann.Person.Id], new[] { id, closing[^1].Hash }.Select(PersonOf));
            Assert.All(eve.Skip(1).Where(IsByPhone).Select(entry => entry.Hash).Append(asEve), hash => Assert.Equal(_asEve.Person.Id, PersonOf(hash)));
            Assert.Equal(_asMallory.Person.Id, PersonOf(asMallory));

            string? PersonOf(ContentHash hash) => stored.Scope.Log.TryIndex(hash, out int entry) ? ((PrivateObject)stored).PersonOf(entry) : null;
        }

        bool IsByPhone(Entry entry) => ((Literal.Map)entry.Payload).Text(SignedPayload.Author) == _asEve.Secret.Id;
    }

    // Returns the three concurrent logs. Afterwards the device that has joined as Mallory has all of them.
    private async Task<(IReadOnlyList<Entry> Eve, IReadOnlyList<Entry> Mallory, IReadOnlyList<Entry> Closing)> JoinTwiceAsync(
        string type, OfflineDevice[] readers)
    {
        var create = _ann.Seal(StreamedType.CreatePayloadOf(type));
        foreach (var device in (SimulatedDevice[])[_ann, _asEve, _asMallory]) device.Open(create);
        foreach (var reader in readers) await _ann.Handle.ApplyAsync(new MemberMessages.LetIn(reader.Card, Right.Read));
        var (forEve, forMallory) = (await OpenLinkAsync("for eve"), await OpenLinkAsync("for mallory"));
        await JoinAsync(_asEve, forEve);
        await JoinAsync(_asMallory, forMallory);
        await _ann.Handle.ApplyAsync(new LinkMessages.Close(forEve.Id));
        var logs = (_asEve.LogOf(create.Hash), _asMallory.LogOf(create.Hash), _ann.LogOf(create.Hash));
        _asMallory.Hear(_asEve, _ann);
        return logs;
    }

    private async Task<MemberSecret> OpenLinkAsync(string name)
    {
        var link = SimulatedDevice.SecretOf(name);
        string signature = SignedStatement.Sign(AccessChange.OpeningStatement(_ann.Handle.Id, Right.Write, 1), AccessChange.OpeningProtocol, link.Signing);
        await _ann.Handle.ApplyAsync(new MemberMessages.Decide(new AccessChange.OpenLink(link.Signing.PublicKey, link.Boxes, Right.Write, 1, signature)));
        return link;
    }

    private async Task JoinAsync(SimulatedDevice device, MemberSecret link)
    {
        var secret = new byte[SecretKey.SeedBytes];
        link.Signing.CopySeedTo(secret);
        device.Hear(_ann);
        await device.Handle.ApplyAsync(new LinkMessages.ComeIn(secret, device.Card));
    }

    private static IObjectCommand WriteOf(string type) => type switch
    {
        "log" => new LogMessages.Append("hello"),
        "map" => new MapMessages.Put([new ItemSerializer<string>(null).Write("key", "hello")]),
        "text" => new TextMessages.Insert(0, "hello"),
        "sequence" => new SequenceMessages.Insert(0, "hello"),
        _ => new CounterMessages.Increment(1),
    };

    // A page and the tool show the results of these same queries.
    private static async Task<string?[]> AuthorsAsync(string type, ObjectHandle handle)
    {
        var inHistory = (await handle.HistoryAsync()).SelectMany(change => change.By).Select(author => $"{author.KeyId}");
        IEnumerable<string?> inContents = type switch
        {
            "log" => (await handle.AskAsync<IReadOnlyList<Model.Types.Log.LogRecord>>(new LogMessages.GetRecords(0, 9))).Select(record => record.Author),
            "map" => (await handle.AskAsync<IReadOnlyDictionary<string, Authorship>>(new HistoryMessages.MapAuthors(0))).Values.Select(by => $"{by.KeyId}"),
            "text" => (await new TextHandle(handle).AuthorsAsync()).Select(by => $"{by.KeyId}"),
            "sequence" => (await new SequenceHandle(handle).AuthorsAsync()).Select(by => $"{by.KeyId}"),
            _ => (await handle.AskAsync<CounterView>(new CounterMessages.GetView())).ByAuthor.Keys,
        };
        return [Assert.Single(inHistory), Assert.Single(inContents)];
    }
}

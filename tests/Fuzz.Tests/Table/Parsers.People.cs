using System.Text;
using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Actors.Parts;
using Hhs.Actors.Settings;
using Hhs.Actors.Tracker;
using Hhs.Model;
using Hhs.Node;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfPeople() =>
    [
        new("peer-address", ["PeerAddress.TryParse"], () => Texts($"{Alice.KeyId}@ws://127.0.0.1:4000", $"{Bob.KeyId}@wss://node.example/path"), bytes =>
            PeerAddress.TryParse(Text(bytes), out var address, out string why) ? Reading.Taken(() => Utf8(address.ToString()), address.Endpoint.Scheme) : Reading.Refused(why)) { BytesPerByte = 200 },
        new("tracker-address", ["TrackerAddress.TryParse"], () => Texts($"{Alice.KeyId}@ws://127.0.0.1:4000", "ws://[::1]:1"), bytes =>
            TrackerAddress.TryParse(Text(bytes), out var address, out string why) ? Reading.Taken(() => Utf8(address.ToString()), address.Endpoint.Scheme) : Reading.Refused(why)) { BytesPerByte = 200 },
        new("invitation-text", ["ObjectInvitations.TryRead"], () => [.. Named("invitation-link").Seeds(), .. Named("invitation-words").Seeds()], bytes =>
        {
            if (!ObjectInvitations.TryRead(Text(bytes), out var invitation, out string why)) return Reading.Refused(why);
            ObjectInvitations.PeersOf(invitation);
            return Reading.Taken(null, $"{invitation.Peers.Count}");
        }) { BytesPerByte = 400 },
        new("person-words", ["RecoveryPhraseWords.TryRead"], () => Texts(string.Join(' ', RecoveryPhraseWords.Write(Alice)), string.Join('\n', RecoveryPhraseWords.Write(Bob))), bytes =>
            RecoveryPhraseWords.TryRead(Text(bytes), out var person, out var why) ? Reading.Taken(() => Utf8(string.Join(' ', RecoveryPhraseWords.Write(person)))) : Reading.Refused(why)) { BytesPerByte = 400 },
        new("card", ["CardText.TryRead"], () => [Utf8(CardText.Write(Card.Create(new(Alice), new(Bob))))], bytes =>
            CardText.TryRead(Text(bytes), out var card, out var why) ? Reading.Taken(() => Utf8(CardText.Write(card))) : Reading.Refused(why)) { BytesPerByte = 400, Pace = 10_000 },
        new("part-selection", ["PartSelection.TryParse"], () => Texts("all", "last 100", "first 100", "fields a..f", "field NAME", "items a..f", "item KEY", "element VALUE", "hashes 00..7f"), bytes =>
        {
            if (!PartSelection.TryParse(Text(bytes), out var selection, out string why)) return Reading.Refused(why);
            int meant = 0;
            foreach (var type in Hhs.Model.Tests.States.Oracle.RandomOperations.Types)
            {
                if (selection.TryGetRange(type, out _, out string none)) meant++;
                else if (none.Length == 0) return Reading.Refused("");
            }
            return Reading.Taken(() => Utf8(selection.Text), $"{meant}");
        }) { BytesPerByte = 400, Pace = 20_000 },
        new("refusal-detail", ["RefusalDetail.TryParse"], () => Texts("too-long/Visit/notes", "gone/Straße/", "failed//"), bytes =>
            RefusalDetail.TryParse(Text(bytes), out var detail) ? Reading.Taken(() => Utf8($"{detail}"), $"{detail.Column is null}") : Reading.No) { BytesPerByte = 200 },
        new("size", ["Sizes.TryParse"], () => Texts("512MiB", "10 GiB", "4096", "1b"), bytes => Sizes.TryParse(Text(bytes), out long size) && size > 0 ? Reading.Taken(() => Utf8($"{size}")) : Reading.No),
        new("name", [], () => Texts("shopping", $"{Alice.KeyId}", "e\u0301"), bytes => LocalNames.WhyInvalid(Text(bytes)) is { } why ? Reading.Refused(why) : Reading.Taken()) { BytesPerByte = 200 },
        new("object-id", ["ObjectNames.TryParse"], () => Texts($"{Alice.KeyId}", $" {Alice.KeyId}\u200b"), bytes => ObjectNames.TryParse(Text(bytes), out var id) ? Reading.Taken(() => Utf8($"{id}")) : Reading.No) { BytesPerByte = 200 },
        // An app's own records, with what strangers have written under them.
        new("item", ["ItemSerializer.TryRead"], () => Texts("{\"text\":\"a\",\"count\":1,\"at\":\"2024-12-31T00:00:00Z\",\"tags\":[\"b\"],\"share\":0.5,\"more\":{\"text\":\"c\"}}"), Json(literal =>
            Notes.TryRead(literal, out var note, out string why) ? Reading.Taken(() => JsonText.Write(Notes.Write(note)), $"{note.Count > 0} {note.Tags?.Length}") : Reading.Refused(why))) { BytesPerByte = 1_000, Pace = 10_000 },
        new("item-version", ["ItemVersions.Parse"], () => Texts(new string('A', 43), $"{new string('-', 42)}A.{new string('_', 42)}8"), bytes =>
            ItemVersions.Parse(Text(bytes)) is { } writes ? Reading.Taken(() => Utf8(ItemVersions.TextOf(writes)), $"{writes.Count}") : Reading.No) { BytesPerByte = 200, Pace = 20_000 },
        new("identity-file", ["LockedIdentity.TryRead"], () => [LockedIdentity.Seal(Alice, "a", new() { DegreeOfParallelism = 1, MemorySize = 8, NumberOfPasses = 1 }).Write()], bytes =>
            LockedIdentity.TryRead(Text(bytes), out var identity, out string why) ? Reading.Taken(identity.Write) : Reading.Refused(why)) { BytesPerByte = 1_000, BytesFree = 1 << 20, Pace = 10_000 },
        new("hocon", [], () => Texts("hhs { listen = [\"ws://127.0.0.1:0\"], objects.active-max = 5 }", "hhs.journal.pending-bytes-max = 8 MiB\nhhs.objects.fetch-timeout = 10s", "hhs { peers = [], tracker { } } # x\n// y\na = ${b}\nb = \"\"\"c\"\"\""), bytes =>
        {
            if (HoconPrecheck.FindError(Text(bytes)) is { } endless) return Reading.Refused(endless);
            Config config;
            try
            {
                config = ConfigurationFactory.ParseString(Text(bytes));
            }
            catch (Exception refused)   // Akka's own, whatever it comes upon
            {
                return Reading.Refused(refused.Message);
            }
            try
            {
                HhsSettings.FromConfig(config);
                return Reading.Taken();
            }
            catch (ConfigurationException refused)
            {
                return Reading.Refused(refused.Message);
            }
        }) { BytesPerByte = 10_000, BytesFree = 16 << 20, Pace = 500, LengthMax = 1 << 10 },
        new("control", [], () => ((ControlMessage[])[new ControlMessage.Begun(), new ControlMessage.Exit(2), new ControlMessage.Run(["show", "a"]), new ControlMessage.Output("é")]).Select(message => Utf8(message.ToLine())), bytes =>
            ControlMessage.FromLine(Encoding.UTF8.GetString(bytes)) is { } message ? Reading.Taken(() => Utf8(message.ToLine()), message.GetType().Name) : Reading.No) { BytesPerByte = 400 },
    ];

    private static readonly ItemSerializer<Note> Notes = new();

    private sealed record Note(string? Text, int Count, DateTimeOffset At, string[]? Tags, double Share, Note? More);
}

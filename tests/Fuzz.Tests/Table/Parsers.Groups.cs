using System.Text;
using Hhs.Groups;
using Hhs.Groups.Tests;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static KeptHistory SampleHistory => KeptHistory.None
        .With(new(HistoryEntry.Add, $"{default(ContentHash)}", 1_803_924_000, default, null))
        .With(new(HistoryEntry.Edit, $"{default(ContentHash)}", 1_803_924_060, default, Literal.Map.Of(("amount", 12.5), ("paid", ItemMap.Null))));

    private static IEnumerable<Parser> OfGroups() =>
    [
        // An entry has one spelling, or its signer could give it two ids.
        new("group-entry", ["GroupEntry.TryRead"], () => GroupSamples.All.Entries.Select(entry => entry.Bytes.ToArray()), bytes =>
        {
            if (GroupEntry.TryRead(GroupSamples.All.Group, bytes, out var why) is not { } entry) return Reading.Refused(why);
            var body = new FieldWriter();
            entry.Body.Write(body);
            if (!body.Written.SequenceEqual(bytes.AsSpan((1 + GroupCrypto.KeyBytes)..^SignatureCheck.Bytes))) throw new InvalidOperationException("two spellings");
            return Reading.Taken(() => bytes, $"{entry.Body.Kind} {entry.Signatures.Count} {GroupSamples.All.Judge(entry)}");
        }) { BytesFree = 1 << 20, Pace = 10_000 },

        new("group-block", ["Block.TryRead"], () => GroupSamples.All.Blocks.Select(block => block.Bytes.ToArray()), bytes =>
            Block.TryRead(GroupSamples.All.Group, bytes, out var why) is { } block
                ? Reading.Taken(() => Block.Of(block.Seal, block.Entries).Bytes.ToArray(), $"{block.Request.Body.Kind} {block.Entries.Count}")
                : Reading.Refused(why)) { BytesFree = 1 << 20, Pace = 20_000 },

        new("group-message", ["MessageCodec.TryRead"], () => GroupSamples.All.Messages, bytes =>
            MessageCodec.TryRead(GroupSamples.All.Group, bytes, out var why) is { } message
                ? Reading.Taken(() => message is GroupMessage.Status status ? MessageCodec.Write(status) : bytes, $"{bytes[0]} {message.SignedEntries.Count()}")
                : Reading.Refused(why)) { BytesFree = 1 << 20, Pace = 20_000 },

        new("group-create", ["GroupCreate.TryRead"], () => [JsonText.Write(GroupSamples.All.CreatePayload)], Json(literal =>
            GroupCreate.TryRead(literal) is { } entry ? Reading.Taken(shape: $"{RosterJudge.JudgeCreate(default, entry).Why}") : Reading.No))
            { BytesFree = 1 << 20, Pace = 10_000 },

        new("feed-position", ["FeedPosition.TryParse"], () => [Encoding.UTF8.GetBytes($"{FeedPosition.After(ChapterPlace.StartOf(default), 7)}")], bytes =>
            FeedPosition.TryParse(Encoding.UTF8.GetString(bytes)) is { } position
                ? Reading.Taken(() => Encoding.UTF8.GetBytes($"{position}"))
                : Reading.No),

        new("kept-history", ["HistoryEntry.TryRead"], () => [JsonText.Write(SampleHistory.ToLiteral())], Json(literal =>
            literal is Literal.Map stored && KeptHistory.Read(stored) is var history && history != KeptHistory.None
                ? Reading.Taken(() => JsonText.Write(history.ToLiteral()), $"{history.NewestFirst.Count(entry => entry.Before(stored) is null)}")
                : Reading.No)) { BytesPerByte = 400 },

        new("group-write", ["GroupItems.CheckForm", "TextOperation.Read"], () => AgendaWrites.Select(JsonText.Write), Json(literal =>
        {
            if (literal is not Literal.Map transaction) return Reading.No;
            if (GroupItems.CheckForm(transaction) is { } malformed) return Reading.Refused(malformed);
            return Reading.Taken(null, $"{GroupTransactions.FormatOf(transaction)} {JudgeAndReload(Agenda.Value, transaction)}");
        })) { BytesPerByte = 2_000, BytesFree = RuleStepBytes, Pace = 3_000 },

        // Hidden items are parsed only when a write needs them.
        new("group-hidden-maps", ["ItemRuns.Read", "KeptHistory.Read"], () => [BaseCodec.Write(new(Agenda.Value, []))], bytes =>
            BaseCodec.TryRead(bytes) is { } state
                ? Reading.Taken(null, string.Join(' ', AgendaWrites.Select(transaction => JudgeAndReload(state.Items, transaction))))
                : Reading.No) { BytesPerByte = 4_000, BytesFree = RuleStepBytes, Pace = 3_000 },

        // A member has the key, so the input of these rows is the plaintext.
        new("group-base", ["BaseCodec.TryRead", "BaseCipher.TryDecrypt"], () => [GroupSamples.All.BaseText], bytes =>
        {
            var encrypted = BaseCipher.Encrypt(bytes, GroupKey);
            byte[] text = BaseCipher.TryDecrypt(encrypted.Digest, encrypted.Pieces.Select(piece => (ReadOnlyMemory<byte>)piece), GroupKey)!;
            if (BaseCodec.TryRead(text) is not { } state) return Reading.No;
            return BaseCodec.Write(state).AsSpan().SequenceEqual(bytes) ? Reading.Taken(() => bytes) : throw new InvalidOperationException("two spellings");
        }) { BytesPerByte = 400, BytesFree = 1 << 20, Pace = 5_000 },

        new("group-transaction", ["TransactionCipher.TryDecrypt", "OpenedWrite.TryOpen"], () => GroupSamples.All.PlainWrites, bytes =>
        {
            var device = TestPerson.SecretOf("ann1").Signing;
            byte[] box = GroupCrypto.Encrypt(GroupCrypto.Labelled("transaction").KeyId(device.KeyId).Hash(default).ToKey(GroupKey), bytes);
            var entry = GroupEntry.Sign(default, new ChapterEntry.Transaction(default, default, default(ContentHash), box), device);
            if (OpenedWrite.TryOpen(default, entry, GroupKey) is not { } write) return Reading.No;
            return Reading.Taken(shape: $"{GroupSamples.All.Items.Judge(write.Transaction, new("ann", "own", [])).Verdict.IsLive}");
        }) { BytesPerByte = 400, BytesFree = 1 << 20, Pace = 3_000 },

        // The parser of entries has checked an envelope's length.
        new("group-envelope", ["Envelope.TryOpen", "GroupCrypto.TryDecrypt"], () => [GroupSamples.All.FoundersEnvelope], bytes =>
            bytes.Length >= Envelope.Bytes && Envelope.TryOpen(TestPerson.SecretOf("ann1"), bytes) is not null ? Reading.Taken() : Reading.No)
            { BytesFree = 1 << 20, Pace = 1_000 },
    ];

    // No write may lead to a state whose base a newcomer refuses.
    private static string? JudgeAndReload(GroupItems items, Literal.Map transaction)
    {
        var (verdict, after) = items.Judge(transaction, AgendaOwner);
        if (verdict.IsLive && BaseCodec.TryRead(BaseCodec.Write(new(after, []))) is null) throw new InvalidOperationException("its base does not load");
        return verdict.Reason?.GetType().Name;
    }

    private static RuleAuthor AgendaOwner => new($"{default(ContentHash)}", "own", []) { Now = 0 };

    // The first two make the state of the others.
    private static Literal.Map[] AgendaWrites => field ??= Array.ConvertAll<Literal.Map, Literal.Map>(
    [
        GroupPayloads.Put("a", Literal.Map.Of(("cost", 1.5), ("place", "i"), ("at", RuleTimes.Example))).With("was", Literal.Map.Empty),
        new TextOperation(7, [new(0, "ab🙂", [new(8, 4), new(7, 1, 1)])], []).ToPayload("a", "notes"),
        new TextOperation(20, [new(7, "c"), new(9, "d")], [new(8, 1), new(10, 2)]).ToPayload("a", "notes"),
        GroupPayloads.Update("a", Literal.Map.Of(("place", "0z"), ("notes", "e"))).With("was", Literal.Map.Of(("place", "i"))),
        GroupPayloads.Increment("a", Literal.Map.Of(("cost", 0.25))),
        GroupPayloads.EraseHistory("a"),
        GroupPayloads.Delete("a"),
    ], operation => SpacePayloads.Transact([], [("Agenda", operation)], isReviewed: true));

    private static readonly Lazy<GroupItems> Agenda = new(() =>
        AgendaWrites[..2].Aggregate(GroupItems.Empty(RuleBook.TryRead(AgendaRules, out _)!), (items, write) => items.Judge(write, AgendaOwner).After));

    private const string AgendaRules = """
        {"maps":{"Agenda":{"fields":{"cost":"decimal(2)","place":"order","at":"time","notes":"text?"},"history":true,"add":{},"edit":{},"remove":{},
        "check":{"R":"new.Agenda.where('at', after.at).map(each, each.cost).sum() < 9"}}}}
        """;

    private static readonly byte[] GroupKey = new byte[GroupCrypto.KeyBytes];
}

using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>First entries of a person's home: its create entry, which is the same on each device of his, and those that let this one in.</summary>
/// <remarks>
/// His words sign them. They are kept until there is something to write there: by then the words can be on paper alone. Source: docs/protocol/private.md#home.
/// </remarks>
internal static class HomeBeginning
{
    /// <summary>The create entry: its hash is home's id, which follows from the words.</summary>
    public static Entry Create(MemberSecret person) =>
        Entry.Make(SealedWriter.Create(Map, person, [Owner.Make(person)], card: null, new byte[32]), Position.Empty);

    /// <summary>All of them, for a device.</summary>
    public static IReadOnlyList<Entry> Make(MemberSecret person, Card card)
    {
        var payloads = new Payloads();
        var made = new List<Entry>();
        var create = Create(person);
        var replica = Replica.Empty(create.Hash, payloads, TypeRegistry.BuiltIn);
        Add(create);
        var side = new MemberSide((SealedObject)replica.Object!, person);
        foreach (var payload in side.Entries(null, [new Change.Brings(card)], () => replica.Log.FrontierVersion))
            Add(Entry.Make(payload, replica.Log.Frontier));
        return made;

        void Add(Entry entry)
        {
            payloads.All.Add(entry.Hash, (Literal.Map)entry.Payload);
            if (replica.Admit(entry) is not Judgement.Admitted) throw new System.Diagnostics.UnreachableException("a home does not begin so");
            made.Add(entry);
        }
    }

    /// <summary>Those that a store keeps; none where there are none.</summary>
    public static IReadOnlyList<Entry> In(IJournal journal)
    {
        if (!journal.TryGetSetting(StoreKeys.Home, out var text) || !LiteralReader.TryRead(text.Span, out var literal, out _)
            || literal is not Literal.Array payloads) return [];
        var read = new List<Entry>();
        foreach (var payload in payloads.Items) read.Add(Entry.Make(payload, read.Count == 0 ? Position.Empty : Position.Of(read[^1].Hash)));
        return read;
    }

    /// <summary>Whether they are for the device on a card.</summary>
    public static bool AreFor(Card card, IReadOnlyList<Entry> beginning) =>
        beginning.Count > 1 && ((beginning[1].Payload as Literal.Map)?["change"] as Literal.Array)?.Items.ToArray() is [Literal.Map only]
            && card.Map.Equals(only["card"]);

    private sealed class Payloads : IPayloadSource
    {
        public Dictionary<ContentHash, Literal.Map> All { get; } = [];

        public Literal.Map PayloadOf(ContentHash entry) => All[entry];
    }

    // Never changes, or the words would lead elsewhere.
    private static readonly Literal.Map Map = Literal.Map.Of(("action", "create"), ("seed", "home"), ("type", "hhs-actors/record_v1"));
}

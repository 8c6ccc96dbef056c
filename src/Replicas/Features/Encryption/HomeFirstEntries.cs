using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The first log entries of a user's home object: the private object that lists the user's devices and private objects.</summary>
/// <remarks>
/// The create entry is the same on all of the user's devices, and the following entries make this device a member.
/// The recovery phrase must sign these entries.
/// The home object is created only at its first write, when the phrase may already be deleted from the device.
/// So the entries are signed early, and saved in a setting.
/// Source: docs/protocol/private.md#home.
/// </remarks>
internal static class HomeFirstEntries
{
    /// <summary>
    /// Returns the first entry of the home object.
    /// The entry depends only on the recovery phrase, and its hash is the object's id, so the phrase alone is enough to find the object.
    /// </summary>
    public static Entry Create(MemberSecret person) =>
        Entry.Make(PrivateWriter.Create(CreatePayload, person, [Owner.Create(person)], card: null, new byte[32]), Position.Empty);

    /// <summary>Builds the create entry, and the entries that add the device with the given card.</summary>
    public static IReadOnlyList<Entry> Make(MemberSecret person, Card card)
    {
        var payloads = new Payloads();
        var entries = new List<Entry>();
        var create = Create(person);
        var replica = Replica.Empty(create.Hash, payloads, TypeRegistry.BuiltIn);
        Add(create);
        var view = new MemberView((PrivateObject)replica.Object!, person);
        foreach (var payload in view.Entries(null, [new AccessChange.AddDevice(card)], () => replica.Log.FrontierVersion))
            Add(Entry.Make(payload, replica.Log.Frontier));
        return entries;

        void Add(Entry entry)
        {
            payloads.All.Add(entry.Hash, (Literal.Map)entry.Payload);
            if (replica.Admit(entry) is not Judgement.Admitted) throw new System.Diagnostics.UnreachableException("a first home entry was refused");
            entries.Add(entry);
        }
    }

    /// <summary>Returns the entries that are saved in a store, or an empty list.</summary>
    public static IReadOnlyList<Entry> In(IJournal journal)
    {
        if (!journal.TryGetSetting(StoreKeys.Home, out var text) || !LiteralReader.TryRead(text.Span, out var literal, out _)
            || literal is not Literal.Array payloads) return [];
        var read = new List<Entry>();
        foreach (var payload in payloads.Items) read.Add(Entry.Make(payload, read.Count == 0 ? Position.Empty : Position.Of(read[^1].Hash)));
        return read;
    }

    /// <summary>Returns true if the entries add the device with the given card.</summary>
    public static bool AreFor(Card card, IReadOnlyList<Entry> entries) =>
        entries.Count > 1 && ((entries[1].Payload as Literal.Map)?["change"] as Literal.Array)?.Items.ToArray() is [Literal.Map only]
            && card.Map.Equals(only["card"]);

    /// <summary>Returns true if a private object is a home object that the view can decrypt.</summary>
    public static bool IsHome(MemberView view)
    {
        bool isCreatedByPhrase = view.Outer.Owners.ContainsKey(view.Outer.AuthorOf(0));
        return isCreatedByPhrase && CreatePayload.Equals(view.Create);
    }

    private sealed class Payloads : IPayloadSource
    {
        public Dictionary<ContentHash, Literal.Map> All { get; } = [];

        public Literal.Map PayloadOf(ContentHash entry) => All[entry];
    }

    // The create payload of the home object.
    // It must never change: the object's id is derived from it, so existing recovery phrases would no longer find their object.
    private static readonly Literal.Map CreatePayload = Literal.Map.Of(("action", "create"), ("seed", "home"), ("type", "hhs-actors/record_v1"));
}

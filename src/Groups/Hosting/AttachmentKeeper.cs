using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Connects a group to the attachment manager and the relay, through the journal's settings.</summary>
internal sealed class AttachmentKeeper(IGroupHost host) : IAttachmentKeeper
{
    private readonly GroupAttachmentNotes _notes = new(host.Journal, host.Create.Hash);

    public bool HasAny => ReferenceMarkers.Has(Journal, Group);

    public void Mark() => TryWrite(() => ReferenceMarkers.Set(Journal, Group));

    public KeyId? PayerOf(ContentHash file) =>
        Journal.TryGetSetting(StoreKeys.Relay + file, out var record) && KeyId.TryParse(Encoding.UTF8.GetString(record.Span).Split(' ')[0], out var payer)
            ? payer : null;

    public IReadOnlyCollection<KeyId> TakeUpgrade(ContentHash space, PublicKey owner)
    {
        if (!PrivateObjects.IsPrivate(Journal, space) || !Journal.TryReadPayload(space, space, out var text)) return [];
        if (!LiteralReader.TryRead(text.Span, out var create, out _) || (create as Literal.Map)?["owners"] is not Literal.Array owners) return [];
        if (!owners.Items.ToArray().OfType<Literal.Map>().Any(each => each.Text("person") == owner.ToBase64())) return [];
        if (!TryWrite(() => Journal.PutSetting(StoreKeys.RelayUpgraded + Group, space.ToBytes()))) return [];
        var pool = new TagCode.KeyPool();
        var tags = Journal.ReadIndex(space).SelectMany(entry => TagCode.TryDecode(entry.Tags.Span, pool, out var found) ? found : []);
        return [.. tags.Where(tag => tag.Key == PrivateTags.Author).Select(tag => tag.Value).Distinct().Select(key => KeyId.Parse(key))];
    }

    public IReadOnlyList<ContentHash> FindShared()
    {
        if (!HasAny) return [];
        var ofGroup = new AttachmentRecords(Journal).All().Where(record => record.Referrers.Contains(Group));
        return [.. ofGroup.Where(record => record.Referrers.Any(other => other != Group && Journal.Contains(other, other))).Select(record => record.Id)];
    }

    // The relay looks for its list after the group's next commit.
    public bool TryDelete(IReadOnlyCollection<ContentHash> files, bool areHosted) =>
        TryWrite(() => _notes.Put(areHosted ? StoreKeys.RelayUnused : StoreKeys.AttachmentsUnused, files));

    public bool IsDeleting()
    {
        if (_notes.Find(StoreKeys.AttachmentsUnused) is null) return _notes.Find(StoreKeys.RelayUnused) is not null;
        host.Setup.OnAttachmentReferences?.Invoke(Group);
        return true;
    }

    public bool Allow(ContentHash file) =>
        Journal.TryGetSetting(StoreKeys.RelayErased + file, out _) && TryWrite(() => Journal.PutSetting(StoreKeys.RelayErased + file, null));

    public void OfferAgain(IReadOnlyCollection<ContentHash> files)
    {
        var records = new AttachmentRecords(Journal);
        var wanted = files.Where(file => records.Find(file) is not null).Union(_notes.Find(StoreKeys.AttachmentsWanted) ?? []).ToList();
        if (wanted.Count > 0 && TryWrite(() => _notes.Put(StoreKeys.AttachmentsWanted, wanted))) host.Setup.OnAttachmentReferences?.Invoke(Group);
    }

    private IJournal Journal => host.Journal;

    private ContentHash Group => host.Create.Hash;

    private bool TryWrite(Action write)
    {
        if (host.WhyReadOnly is not null) return false;
        try
        {
            write();
            return true;
        }
        catch (JournalException)   // The store will probably refuse the commit too, and that failure is reported.
        {
            return false;
        }
    }
}

namespace Hhs.Groups;

/// <summary>Redeems an invitation, and knows which line a new device may trust.</summary>
/// <remarks>
/// A former owner can show a newcomer a line from before her removal. That line lacks the newcomer's link, or the seal that her other devices pin.
/// The invitation stays in the diary, so that the device joins again if a takeover undoes its admission.
/// So does the card of a device that came in by the recovery phrase, which is not stored.
/// </remarks>
internal sealed class Joining
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly Wishes _wishes;
    private Invitation? _invitation;
    private Wish? _asked;
    private ContentHash _cardCheckedAt;

    public Joining(GroupLogs logs, OwnKeys own, Wishes wishes)
    {
        (_logs, _own, _wishes) = (logs, own, wishes);
        if (logs.Diary.Find(Note.Invitation) is not { } note) return;
        var reader = new FieldReader(note);
        _invitation = new(reader.Bytes().ToArray(), reader.List(() => ReaderCard.Read(reader)), reader.Flag());
    }

    /// <summary>The outcome of the present invitation.</summary>
    public Wish Result { get; private set; } = new();

    public bool IsUnderWay => _invitation is { IsRedeemed: false };

    /// <summary>The invitation's link, until it has admitted this device, and again if a takeover has undone that.</summary>
    public SecretKey? NeededLink => IsUnderWay || _own.Device is null ? _invitation?.Link : null;

    /// <summary>Returns true if a line has the link and the seal that this device waits for.</summary>
    public bool Accepts(Roster line)
    {
        if (_invitation is { IsRedeemed: false } && line.FindReader(_invitation.Link.KeyId) is null) return false;
        return _logs.Diary.Find(Note.Pin) is not { } pin || line.Has(ContentHash.FromDigest(pin.Span));
    }

    public void Pin(ContentHash seal) => _logs.Diary.Put(Note.Pin, default, seal.ToBytes());

    /// <summary>True while the line lacks the pinned seal.</summary>
    public bool AwaitsPin => _logs.Diary.Has(Note.Pin) && !Accepts(Roster);

    /// <summary>Signs a request for this device's card that does not get stale, and keeps it for a line that lacks the device.</summary>
    public void KeepCard(ReaderCard card, MemberSecret phrase, byte[]? groupSecret)
    {
        if (Roster.FindMember(card.Person.KeyId) is not { Right: > Right.None } member) return;
        var request = new Request.Card(Roster.Line[member.AdmittedAt].Id, Admission.Create(phrase, card, groupSecret ?? new byte[GroupCrypto.KeyBytes]));
        _logs.Diary.Put(Note.OwnCard, default, GroupEntry.Sign(_logs.Group, request, phrase.Signing).Bytes);
    }

    public Wish Begin(SecretKey link, ReaderCard[] cards)
    {
        if (cards.FirstOrDefault()?.Device is not { } device || _own.Find(device.KeyId) is null) return Wish.Done(Ruling.No("the card is not this device's"));
        if (IsUnderWay && _invitation!.Link.KeyId == link.KeyId) return Result;
        Result.Finish(Result.IsDone ? Result.Error : Ruling.No("another invitation has replaced this one"));
        byte[] seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        (Result, _asked) = (new(), null);

        // A takeover may have undone the pinned seal, and the link shows the right line as well.
        _logs.Diary.Remove(Note.Pin);
        Save(new(seed, cards, IsRedeemed: false));
        return Result;
    }

    public void Advance()
    {
        if (!Accepts(Roster)) return;
        _logs.Diary.Remove(Note.Pin);
        RepeatCard();
        if (_invitation is not { } invitation || Roster.FindReader(invitation.Link.KeyId) is not { Terms: { } terms }) return;
        var device = invitation.Cards[0].ReaderId;
        if (invitation.IsRedeemed && Roster.FindReader(device) is not null) return;
        if (Roster.PowerAt(device, Roster.Head.Number) >= terms.Right)
        {
            Save(invitation with { IsRedeemed = true });
            (Result, _asked) = (Result.Finish(null), null);
            return;
        }

        if (_asked?.Error is null && !_wishes.Has(EntryKind.Join)) _asked = Ask(invitation);
        if (_asked?.Error is not { } why) return;
        Result.Finish(why);
        (_invitation, _asked) = (null, null);
        _logs.Diary.Remove(Note.Invitation);
    }

    private Roster Roster => _logs.Roster;

    private void RepeatCard()
    {
        if (_cardCheckedAt == Roster.Head.Id || _logs.Diary.Find(Note.OwnCard) is not { } note) return;
        _cardCheckedAt = Roster.Head.Id;
        var entry = GroupEntry.ReadStored(_logs.Group, note);
        var device = ((Request.Card)entry.Body).Admission.Card.ReaderId;
        if (Roster.FindReader(device) is not { IsIn: true } && !_wishes.HasCardOf(device)) _logs.TryAddPending(entry, null);
    }

    private Wish Ask(Invitation invitation)
    {
        if (_own.Find(invitation.Cards[0].ReaderId) is not { } device) return Wish.Done(Ruling.No("the invitation was opened with another key"));
        var admissions = Array.ConvertAll(invitation.Cards, card => Admission.Create(device, card, invitation.Seed));
        var join = new Request.Join(Roster.Head.Id, invitation.Link.PublicKey, admissions);
        return _wishes.Add(join.SignedBy(invitation.Link, _logs.Group, device.Signing.KeyId), device.Signing);
    }

    private void Save(Invitation invitation)
    {
        _invitation = invitation;
        var writer = new FieldWriter().Bytes(invitation.Seed);
        _logs.Diary.Put(Note.Invitation, default, writer.List(invitation.Cards, card => card.Write(writer)).Flag(invitation.IsRedeemed).ToArray());
    }

    private sealed record Invitation(byte[] Seed, ReaderCard[] Cards, bool IsRedeemed)
    {
        public SecretKey Link { get; } = SecretKey.FromSeed(Seed);
    }
}

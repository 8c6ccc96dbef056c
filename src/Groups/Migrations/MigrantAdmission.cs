namespace Hhs.Groups;

/// <summary>Makes the roster of a new group equal to the members of its space, a batch of requests at a time.</summary>
/// <remarks>The space's members can change until the notice is written, so this also takes back. Nobody has a welcome before the group has items.</remarks>
internal sealed class MigrantAdmission(GroupReplica replica)
{
    // A refused request is not repeated, or one member's unusable card would stop the upgrade.
    private readonly Dictionary<(EntryKind Kind, KeyId Subject), Wish> _asked = [];

    /// <summary>Asks for the next batch. Returns true if nothing is left to ask or wait for.</summary>
    /// <param name="wanted">The members and revocations.</param>
    /// <param name="phrase">The founder's recovery phrase, if it is stored. Without it, further owners become managers.</param>
    public bool Advance(UpgradeMessages.Admit wanted, SecretKey? phrase)
    {
        if (replica.Parts.Wishes.Count > 0) return false;
        var due = Changes(wanted, phrase).Where(change => _asked.GetValueOrDefault((change.Kind, change.Subject))?.Error is null).Take(BatchSize).ToList();
        foreach (var (kind, subject, ask) in due) _asked[(kind, subject)] = ask();
        return due.Count == 0;
    }

    private Roster Roster => replica.Roster;

    private MemberActions Actions => replica.Actions;

    private IEnumerable<(EntryKind Kind, KeyId Subject, Func<Wish> Ask)> Changes(UpgradeMessages.Admit wanted, SecretKey? phrase)
    {
        var rights = wanted.Members.ToDictionary(member => member.Person, member => member.Right);
        foreach (var person in Roster.Readers.Select(reader => reader.Person).Distinct().Where(person => person != replica.Own.Person))
        {
            var right = rights.GetValueOrDefault(person);
            if (Roster.RightOf(person) > right) yield return (EntryKind.Take, person, () => Actions.Take(person, right));
        }
        foreach (var revocation in wanted.Revocations)
        {
            if (Roster.FindReader(KeyId.Parse(revocation.Device)) is { IsIn: true } device && device.Person == revocation.Person.KeyId)
                yield return (EntryKind.Strike, device.Key, () => Actions.Strike(revocation));
        }
        var revoked = wanted.Revocations.Select(revocation => (revocation.Person.KeyId, revocation.Device)).ToHashSet();
        foreach (var member in wanted.Members)
        {
            ReaderCard[] cards = [.. member.Cards.Where(card => !IsIn(card) && !revoked.Contains((member.Person, $"{card.ReaderId}")))];
            var (held, right) = (Roster.RightOf(member.Person), member.Right == Right.Own && phrase is null ? Right.Manage : member.Right);
            var (author, links) = (right == Right.Own ? phrase : null, held == Right.None ? member.Links : []);
            if (held < right) yield return (EntryKind.Give, member.Person, () => Actions.Give(member.Person, right, cards, author, links));
            else if (cards is [var card, ..]) yield return (EntryKind.Card, card.ReaderId, () => Actions.AddCard(card));
        }
    }

    private bool IsIn(ReaderCard card) => Roster.FindReader(card.ReaderId) is { IsIn: true };

    private const int BatchSize = 64;
}

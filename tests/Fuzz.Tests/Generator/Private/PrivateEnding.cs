using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The end of a private object's history, in which the honest devices are online and use only real commands.</summary>
internal sealed class PrivateEnding(PrivateHistory history)
{
    private readonly List<ContentHash> _laterWrites = [];
    private HashSet<string> _membersBefore = [];
    private long _workBefore;

    public static IObjectCommand RevokeTablet =>
        new MemberMessages.Decide(new AccessChange.Strikes(DeviceRevocation.Create(Cast.Ann.Person, Cast.Tablet.Device.Id))) { By = Cast.Ann.Person };

    public void RemoveHostileUsers()
    {
        int firstHonest = history.Log.Count;
        if (!new MemberRoster(history.Outer, history.Log.FrontierVersion).IsDeviceRevoked(Cast.Tablet.Card)) Run(Cast.Ann, RevokeTablet);
        CheckEarlierRemovals(firstHonest);
        foreach (string person in HostileMembers()) Run(Cast.Ann, new LinkMessages.SendAway(person));
        history.Forger.IsRemoved = true;
        Write(Cast.Ann);
        FinishUpkeep(Cast.Ann);
        _workBefore = WorkOfRoutineWrite();
        _membersBefore = [.. MemberList.Of(history.Outer, history.Log.FrontierVersion).Persons.Where(one => !one.IsShutOut).Select(one => one.Person)];
        CheckSecrecy();
    }

    public void CheckAfterRemoval()
    {
        if (HostileMembers() is [var person, ..]) throw new Violation(Law.Removal, $"a hostile user is a member again: {Cast.NameOf(person)}");
        if (AccessLaw.HonestRecipients(history).FirstOrDefault(one => !_membersBefore.Contains(one.Person.Id)) is { } user)
            throw new Violation(Law.Removal, $"a removed user gives a member keys: {user}");
        Write(Cast.Ann);
        FinishUpkeep(Cast.Ann);
        long work = WorkOfRoutineWrite();
        CheckAdmission();
        CheckWritesArrive();
        CheckSecrecy();
        Violation.Require(work <= (3 * _workBefore) + FreeWork, Law.Work, $"removed users slow each write: from {_workBefore} to {work} bytes");
    }

    // The app shows that a member with a void removal gets no new keys. The owner relies on that, unless this member can admit others.
    private string[] HostileMembers() =>
    [
        .. MemberList.Of(history.Outer, history.Log.FrontierVersion).Persons
            .Where(member => !member.IsShutOut || member.Right >= Right.Manage)
            .Select(member => member.Person)
            .Intersect(history.Forger.Keys.Select(key => key.Id)),
    ];

    private void CheckAdmission()
    {
        Run(Cast.Ann, new MemberMessages.LetIn(Cast.Bob.Card, Right.Write));
        Run(Cast.Ann, new MemberMessages.LetIn(Cast.Newcomer.Card, Right.Read));
        Violation.Require(Outcome.ContentsOf(Online(Cast.Newcomer)) is not null, Law.Progress, "a newcomer cannot open the object");
    }

    private void CheckWritesArrive()
    {
        FinishUpkeep(Everybody);
        Write(Cast.Ann);
        int count = history.Log.Count;
        Write(Cast.Ann);
        Violation.Require(history.Accepted[count..].All(entry => history.EntryOf(entry.Hash).Keys is null), Law.Progress, "a second write sends keys again");
        Write(Cast.Bob);
        FinishUpkeep(Everybody);
        foreach (var user in Everybody)
        {
            var (contents, at) = Outcome.ContentsOf(Online(user))!.Value;
            var log = contents.Scope.Log;
            bool hasAll = _laterWrites.All(write => log.TryIndex(write, out int entry) && log.Includes(at, entry));
            Violation.Require(hasAll, Law.Progress, $"an honest write is missing: on {user.Device.Name()}");
        }
    }

    // Some hostile users are still members, and may have shared older keys. So only a key that the owner has made since must be secret.
    private void CheckEarlierRemovals(int firstHonest)
    {
        var epoch = history.EntryOf(Run(Cast.Ann, new HonestEdit())).Content!.Epoch;
        var (obj, at) = (history.Outer, history.Log.FrontierVersion);
        var listed = MemberList.Of(obj, at).Persons.Where(member => !member.IsShutOut).ToArray();
        if (listed.FirstOrDefault(member => ClosingLaw.IsUninvited(history, member.Person)) is { } guest)
            throw new Violation(Law.Removal, $"a closed invitation admits a guest: {Cast.NameOf(guest.Person)}");
        var members = listed.SelectMany(member => member.Devices).ToHashSet();
        var ownKeys = history.Forger.Keys.Where(key => obj.EntriesTagged(at, PrivateTags.Link, key.Id).Count == 0);
        var links = history.Forger.LinkUses.Where(use => !members.Contains(use.Device.Id)).Select(use => use.Link);
        var keyring = new Keyring(obj, [.. ownKeys.Union(links).Where(key => !members.Contains(key.Id))]);
        keyring.CatchUp();
        if (keyring.CreationEntryOf(epoch) >= firstHonest) throw new Violation(Law.Removal, "a device without access, or its invitation, gets a new key");
    }

    private void CheckSecrecy()
    {
        int opened = _laterWrites.FindIndex(write => history.Forger.SeedOf(history.EntryOf(write).Content!.Epoch) is not null);
        Violation.Require(opened < 0, Law.Removal, $"the secrets of removed users open a later write: number {opened + 1}");
    }

    // The first rounds can change the key and fill caches, so the cheapest one counts.
    private long WorkOfRoutineWrite()
    {
        var ann = Online(Cast.Ann);
        int first = ann.Log.Count;
        long work = Enumerable.Range(0, 3).Min(_ => Cost.WorkOf(() =>
        {
            _laterWrites.Add(Succeeded(ann.Run(new HonestEdit()), nameof(HonestEdit)));
            ann.Run(new LinkMessages.Tend());
        }));
        history.Collect(ann, first);
        return work;
    }

    private void FinishUpkeep(params Cast.User[] users)
    {
        for (int round = 0; round < UpkeepRoundsMax; round++)
        {
            int before = history.Log.Count;
            foreach (var user in users) Run(user, new LinkMessages.Tend());
            if (history.Log.Count == before) return;
        }
        throw new Violation(Law.Progress, "the upkeep does not end");
    }

    private ContentHash Write(Cast.User user)
    {
        _laterWrites.Add(Run(user, new HonestEdit()));
        return _laterWrites[^1];
    }

    private ContentHash Run(Cast.User user, IObjectCommand command) => Succeeded(history.Run(Online(user), command), command.GetType().Name);

    private static ContentHash Succeeded(LocalObject.WriteResult result, string command) =>
        result.Refused is { } refused ? throw new Violation(Law.Progress, $"{command} is refused: {refused.Why.Detail}") : result.Last;

    private Device Online(Cast.User user) => history.DeviceAt(user.Device, history.Log.Frontier);

    private static readonly Cast.User[] Everybody = [Cast.Ann, Cast.Bob, Cast.Newcomer];

    // A round asks for at most 16 epochs, and an enlarged history can name a thousand.
    private const int UpkeepRoundsMax = 100;
    private const long FreeWork = 100_000;
}

using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws revocations of the devices that have given somebody a right: one method for each kind of author.</summary>
internal static class ForgedStrikes
{
    public static Step? ByPhrase(Situation now) => Draw(now, person => person);

    public static Step? ByReader(Situation now) => Draw(now, _ => now.Author(Right.Read));

    public static Step? ByStranger(Situation now) => Draw(now, _ => now.Dice.Pick(Cast.Invented).Device);

    private static Step? Draw(Situation now, Func<MemberSecret?, MemberSecret?> authorFor)
    {
        var (obj, all) = (now.History.Outer, now.History.Log.FrontierVersion);
        var grants = obj.EntriesWithKey(DagVersion.Empty, now.Dice.OneIn(2) ? now.At : all, PrivateTags.RightOf(Right.Read));
        var devices = grants.Where(grant => obj.Claims.JoinIn(grant) is null).Select(obj.AuthorOf).ToHashSet();
        var users = now.Users.Append(Cast.Tablet).Where(user => devices.Contains(user.Device.Id) && !IsRevoked(user, now.At));
        // The hostile users lack Ann's phrase, so they can only copy the tablet's revocation.
        if (now.Dice.Shuffled(users).FirstOrDefault(user => user != Cast.Tablet || IsRevoked(user, all)) is not { } struck) return null;
        var author = authorFor(struck == Cast.Tablet ? null : struck.Person);
        return ForgedChanges.Decide(author, $"strikes {struck}", new AccessChange.Strikes(DeviceRevocation.Create(struck.Person, struck.Device.Id)));

        bool IsRevoked(Cast.User user, DagVersion at) => new MemberRoster(obj, at).IsDeviceRevoked(user.Card);
    }
}

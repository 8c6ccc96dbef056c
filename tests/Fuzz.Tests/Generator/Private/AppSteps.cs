using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Steps in which an unmodified app runs the product's real commands on a private object.</summary>
internal static class AppSteps
{
    public static Step Add(MemberSecret by, Cast.User user, Right right) => Run(by, $"adds {user} to {right}", new MemberMessages.LetIn(user.Card, right));

    public static Step Remove(MemberSecret by, MemberSecret person) => Run(by, $"removes {person.Name()}", new LinkMessages.SendAway(person.Id));

    public static Step Lower(MemberSecret by, MemberSecret person, Right right) =>
        Run(by, $"lowers {person.Name()} below {right}", new MemberMessages.Decide(new AccessChange.Takes(person.Id, right)));

    public static Step Invite(MemberSecret by, MemberSecret link, History history, Dice dice)
    {
        var opening = ForgedChanges.Opening(history, link, dice);
        return Run(by, ForgedChanges.TextOf(opening), new MemberMessages.Decide(opening));
    }

    public static Step Close(MemberSecret by, MemberSecret link) => Run(by, $"closes {link.Name()}", new LinkMessages.Close(link.Id));

    public static Step Join(Cast.User user, MemberSecret link) => Run(user.Device, $"joins by {link.Name()}", new LinkMessages.ComeIn(link.Seed(), user.Card));

    /// <summary>The device downloads the whole history. Its upkeep runs in mid-download, at the step's version, and again at the end.</summary>
    public static Step Download(MemberSecret by) => Step.Of<PrivateHistory>($"the app on {by.Name()} downloads all, and pauses here", (history, on, _) =>
    {
        var device = history.DeviceAt(by, on);
        if (device.Log.Count < history.Log.Count) AccessLaw.CheckUpkeep(history, () => RunUpkeep(history, device));
        RunUpkeep(history, history.DeviceAt(by, history.Log.Frontier));
    });

    public static Step Run(MemberSecret by, string text, IObjectCommand command) =>
        Step.Of<PrivateHistory>($"the app on {by.Name()} {text}", (history, on, _) => history.Run(history.DeviceAt(by, on), command));

    private static void RunUpkeep(PrivateHistory history, Device device)
    {
        int first = device.Log.Count;
        device.RunUpkeep(isBehind: first < history.Log.Count);
        history.Collect(device, first);
    }
}

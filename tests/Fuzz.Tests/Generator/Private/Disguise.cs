using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Lets the author of a forged step join first, as the device of an invented person. Any key that is no device yet can do that.</summary>
internal static class Disguise
{
    /// <summary>Returns the step with a join before it, or unchanged if its author cannot join.</summary>
    public static Step Apply(Situation now, Step step)
    {
        var guest = new Cast.User(now.Dice.Pick(Cast.Invented).Person, step.Forger!);
        if (guest.Person == guest.Device || now.IsDevice(guest.Device)) return step;
        if (now.AvailableLink() is { } link) return Chain(ForgedChanges.Join(guest, link, now.RightOf(link), keys: null), step);
        var opening = ForgedChanges.Opening(now.History, Cast.HostileLink, now.Dice);
        if (ForgedChanges.Decide(now.Author(Right.Manage), ForgedChanges.TextOf(opening), opening) is not { } opens) return step;
        return Chain(opens, Chain(ForgedChanges.Join(guest, Cast.HostileLink, opening.Right, keys: null), step));
    }

    private static Step Chain(Step first, Step second)
    {
        return second with { Text = $"{first.Text}, then {second.Text}", Write = Write };

        void Write(History history, Position on, Dice dice)
        {
            int before = history.Log.Count;
            first.Write(history, on, dice);
            second.Write(history, history.Log.Count > before ? [history.Accepted[^1].Hash] : on, dice);
        }
    }
}

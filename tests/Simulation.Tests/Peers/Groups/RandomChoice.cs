namespace Hhs.Simulation.Tests.Peers;

internal static class RandomChoice
{
    public static T Pick<T>(this Random random, IReadOnlyList<T> items) => items[random.Next(items.Count)];

    /// <summary>Returns one of the items, or null if there are none.</summary>
    public static T? PickOrNull<T>(this Random random, IEnumerable<T> items) where T : class => items.ToArray() is [_, ..] all ? random.Pick(all) : null;
}

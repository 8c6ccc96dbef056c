using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;

namespace Hhs.Node.Commands;

/// <summary>Warnings that a command has read less than the whole object: a sum, a file or a copy does not show that by itself.</summary>
internal static class MissingData
{
    /// <summary>Warns of all that is missing in what was read of an object.</summary>
    /// <param name="report">The command's output.</param>
    /// <param name="home">Has your names for people.</param>
    /// <param name="status">The object's status.</param>
    /// <param name="name">The object, as it was named.</param>
    /// <param name="done">What the command does with the object, such as "exported".</param>
    public static async Task WarnAsync(Report report, PersonHome home, ObjectProtocol.Status status, string name, string done)
    {
        await EndedAccess.WarnAsync(report, home, status, name);
        if (PartOf(status) is { } part)
            report.Warn($"{name}: this is a partial copy ({Report.Visible(part)}), so only a part of the object is {done}");
        if (KeysOf(status) is { } keys) report.Warn($"{name}: {keys}");
    }

    /// <summary>The part that is here, as it was asked for; null where the object's whole state is.</summary>
    public static string? PartOf(ObjectProtocol.Status status) => status.Part is { Holds: var holds } && holds != PartSelection.All.Text ? holds : null;

    /// <summary>Sentences about changes that wait for a key; null where none does.</summary>
    public static string? KeysOf(ObjectProtocol.Status status) => status.WaitingForKey switch
    {
        0 => null,
        1 => $"1 change is not shown, since this device lacks its key. {WayToKeys}",
        var count => $"{count} changes are not shown, since this device lacks their key. {WayToKeys}",
    };

    private const string WayToKeys = "Other users' devices send keys when they sync. If no key arrives, run 'hhs device add' with your recovery phrase";
}

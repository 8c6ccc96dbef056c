using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Warns when a command could read only part of an object. The user could not tell from the result, such as a sum or an exported file, that data is missing.
/// </summary>
internal static class MissingData
{
    /// <summary>Warns if this device has lost access to the object, has only a partial copy, or lacks the keys of some changes.</summary>
    /// <param name="report">The command's output.</param>
    /// <param name="home">The source of the user's names for people.</param>
    /// <param name="status">The object's status.</param>
    /// <param name="name">The object's name or id, as the user typed it.</param>
    /// <param name="verb">What the command does with the object, such as "exported".</param>
    public static async Task WarnAsync(Report report, PersonHome home, ObjectProtocol.Status status, string name, string verb)
    {
        await EndedAccess.WarnAsync(report, home, status, name);
        if (PartOf(status) is { } part)
            report.Warn($"{name}: this is a partial copy ({Report.Visible(part)}), so only a part of the object is {verb}");
        if (MissingKeysText(status) is { } keys) report.Warn($"{name}: {keys}");
    }

    /// <summary>Returns which part of the object this device holds, such as "last 100", or null if it holds all of the object's current data.</summary>
    public static string? PartOf(ObjectProtocol.Status status) => status.Part is { Holds: var holds } && holds != PartSelection.All.Text ? holds : null;

    /// <summary>Returns a message about changes that cannot be decrypted until their key arrives, or null if there are none.</summary>
    public static string? MissingKeysText(ObjectProtocol.Status status) => status.WaitingForKey switch
    {
        0 => null,
        1 => $"1 change is not shown, since this device lacks its key. {MissingKeysAdvice}",
        var count => $"{count} changes are not shown, since this device lacks their key. {MissingKeysAdvice}",
    };

    private const string MissingKeysAdvice = "Other users' devices send keys when they sync. If no key arrives, run 'hhs device add' with your recovery phrase";
}

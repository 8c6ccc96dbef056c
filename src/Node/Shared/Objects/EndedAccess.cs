using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Formats the messages which say that this device has lost its access to a private object.</summary>
/// <param name="End">How the access ended.</param>
/// <param name="By">The display name of the person who ended the access, or null if names were not loaded.</param>
internal sealed record EndedAccess(AccessEnd End, string? By = null)
{
    /// <summary>Gets one sentence that says how the access ended, and who ended it.</summary>
    public string Sentence => End.Text(By);

    private bool IsGroup { get; init; }

    /// <summary>Returns how this device's access to an object ended, or null if it has not ended.</summary>
    public static async Task<EndedAccess?> OfAsync(PersonHome home, ObjectProtocol.Status status) =>
        status.End is { } end ? new EndedAccess(end) { IsGroup = status.IsGroup }.WithName((await home.ReadAsync()).Names) : null;

    /// <summary>
    /// Returns the private objects and groups in a store to which this device has lost access.
    /// It needs no secret key, because the members' roles are not encrypted. People's names are encrypted, so the results have none.
    /// </summary>
    public static Dictionary<ContentHash, EndedAccess> AllIn(CommandContext context, IJournal journal)
    {
        var ended = new Dictionary<ContentHash, EndedAccess>();
        var homes = PrivateObjects.HomesIn(journal);
        var objects = PrivateObjects.In(journal).Where(id => !homes.Contains(id)).ToList();
        var groups = GroupLogs.All(journal);
        if (objects.Count + groups.Count == 0 || DeviceKeyOf(context) is not { } deviceKey) return ended;
        KeyId[] ids = [deviceKey, .. MemberKeys.IdsIn(journal)];
        foreach (var group in groups)
        {
            if (Hhs.Groups.OwnRemoval.Read(journal, group.Key, ids) is { } end) ended[group.Key] = new(end) { IsGroup = true };
        }
        string[] keys = [.. ids.Select(key => key.ToString())];
        foreach (var id in objects)
        {
            var replica = ReplicaStorage.Load(id, journal, new(id, journal, PayloadCacheBytes), TypeNames.Types);
            if (replica.Object is PrivateObject obj && new AccessTracker(obj).At(replica.Log.FrontierVersion, keys).End is { } end) ended[id] = new(end);
        }
        return ended;
    }

    /// <summary>
    /// Returns true if the identity is locked with a passphrase. People's names are encrypted, so loading them would then need that passphrase.
    /// </summary>
    public static bool NeedsPassphrase(CommandContext context) =>
        CommandIo.Current is null && IdentityFile.PathOf(context.Settings) is { } file && IdentityFile.HasPassphrase(file);

    /// <summary>If this device has lost access to the object, warns that the command shows only the last version to which the device had access.</summary>
    public static async Task WarnAsync(Report report, PersonHome home, ObjectProtocol.Status status, string name)
    {
        if (await OfAsync(home, status) is { } ended) report.Warn($"{name}: {ended.Sentence}. {LastVersionText}{ended.LocalChangesText}");
    }

    /// <summary>Warns if this device has lost access to the object.</summary>
    public static async Task WarnAsync(Report report, PersonHome home, ObjectProtocol.Status status)
    {
        if (await OfAsync(home, status) is { } ended) report.Warn($"{ended.Sentence}{ended.LocalChangesText}");
    }

    /// <summary>Watches an object until cancelled, and warns as soon as this device loses access to it.</summary>
    public static async Task WatchAsync(Report report, PersonHome home, ObjectHandle handle, CancellationToken cancel)
    {
        try
        {
            await foreach (var status in handle.AccessChangesAsync(cancel)) await WarnAsync(report, home, status);
        }
        // The command is ending. It reports the reason itself, so the error is ignored here.
        catch (Exception error) when (error is OperationCanceledException or HhsException or ObjectDisposedException)
        {
        }
    }

    /// <summary>
    /// Runs a write. If the write is refused because this device has lost access, the error is rewritten to name the person who ended the
    /// access. The original error identifies that person only by key.
    /// </summary>
    public static async Task<T> WriteAsync<T>(StoredObjects store, ObjectHandle handle, Func<Task<T>> write)
    {
        try
        {
            return await write();
        }
        catch (Exception refused) when (Failure.Of(refused).Code == ExitCode.Refused)
        {
            if (await OfAsync(store.Home, await handle.StatusAsync()) is not { } ended) throw;
            throw new CommandException(ExitCode.Refused, refused.Message.Replace(ended.End.Text(), ended.Sentence, StringComparison.Ordinal));
        }
    }

    /// <summary>Returns a copy that includes the user's name for the person who ended the access.</summary>
    public EndedAccess WithName(HomeNames names) => this with { By = names.DisplayName(End.By) };

    /// <summary>Returns the full message: how the access ended, what that means, and what the user can do next.</summary>
    /// <param name="name">The object's name or id, as the user typed it.</param>
    public string Text(string name) => $"{Sentence}. {LastVersionText}{LocalChangesText}{NextStepText(name)}";

    /// <summary>Returns the JSON that <c>--json</c> prints for the ended access.</summary>
    public JsonObject Json() => new() { ["by"] = End.By.ToString(), ["why"] = Sentence, ["onlyHere"] = End.OnlyHere };

    private string LocalChangesText => End.OnlyHere switch
    {
        0 => "",
        1 => $". 1 change of yours is {LocalOnlyRows.Text}",
        var count => $". {count} changes of yours are {LocalOnlyRows.Text}",
    };

    private string NextStepText(string name) => End.Cause switch
    {
        AccessEnd.Causes.DeviceRemoved => $". 'hhs device add' and your recovery phrase give it access again{ExportAdvice}",
        AccessEnd.Causes.InvitationClosed => $". A manager can add you with 'hhs members {name} add KEYID'{ExportAdvice}",
        _ when IsGroup => $". 'hhs export {name} --map NAME' makes a copy of your own",
        _ => $". 'hhs export {name}' and 'hhs create ... --from {name}' make a copy of your own",
    };

    private string ExportAdvice => End.OnlyHere == 0 ? "" : ". Export it first: after that it shows what the others have";

    private static KeyId? DeviceKeyOf(CommandContext context) => CommandIo.Current?.Node.KeyId
        ?? context.Settings.Identity?.KeyId
        ?? (IdentityFile.PathOf(context.Settings) is { } file ? IdentityFile.PublicKeyOf(file)?.KeyId : null);

    private const string LastVersionText = "You have the last version to which this device had access";
    private const int PayloadCacheBytes = 1 << 20;
}

using Hhs.Actors.Objects;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Node;

/// <summary>The calls on a handle that concern the sealer of a space with rules.</summary>
internal static class Sealing
{
    /// <summary>Returns the sealer, and the number of changes that it has yet to seal.</summary>
    /// <exception cref="HhsException">The object is not a space with rules, or this device cannot read it.</exception>
    public static Task<SealerStatus> SealerAsync(this ObjectHandle space, CancellationToken cancel = default) =>
        space.AskAsync<SealerStatus>(new SealMessages.GetSealer(), null, cancel);

    /// <summary>Returns the sealer, or null if this device cannot read the object as a space with rules.</summary>
    public static async Task<SealerStatus?> FindSealerAsync(this ObjectHandle handle, CancellationToken cancel = default) =>
        await HasRulesAsync(handle, cancel).ConfigureAwait(false) ? await handle.RootHandle.SealerAsync(cancel).ConfigureAwait(false) : null;

    /// <summary>Returns true if the object is a space with rules in which this device has changes to seal.</summary>
    public static async Task<bool> HasSealBacklogAsync(this ObjectHandle handle, CancellationToken cancel) =>
        await HasRulesAsync(handle, cancel).ConfigureAwait(false)
        && await handle.AskAsync<bool>(new SealMessages.HasBacklog(), null, cancel).ConfigureAwait(false);

    /// <summary>Seals the backlog of a space with rules now, if the space is in sync with a peer. A device calls it before it stops.</summary>
    /// <remarks>The peer must have this device's entries too, because one of them may be its appointment.</remarks>
    public static async Task SealIfSyncedAsync(this ObjectHandle space, CancellationToken cancel)
    {
        if (!(await space.ProgressAsync(cancel).ConfigureAwait(false)).IsSynced) return;
        var wait = new SyncWait(SyncGoal.Both) { Timeout = ConfirmTimeout, TimeoutWithoutPeers = TimeSpan.Zero, ConfirmDelay = TimeSpan.Zero };
        if (await wait.WaitAsync(space, cancel).ConfigureAwait(false) && await space.HasSealBacklogAsync(cancel).ConfigureAwait(false))
            await space.ApplyAsync(new SpaceMessages.Write(SpacePayloads.Seal), cancel).ConfigureAwait(false);
    }

    /// <inheritdoc cref="SealerAppointment.RunAsync"/>
    public static Task<ContentHash> AppointSealerAsync(this ObjectHandle space, string? words, KeyId? device = null, CancellationToken cancel = default) =>
        new SealerAppointment(space).RunAsync(words, device, cancel);

    /// <summary>Seals any space now. The sealer of a space with rules syncs first, because its store may have lost earlier seals.</summary>
    public static async Task<ContentHash> SealAsync(ObjectHandle space, CancellationToken cancel)
    {
        bool isRuled = space.TypeId != SpaceType.Id && await HasRulesAsync(space, cancel).ConfigureAwait(false);
        if (isRuled) await CatchUpAsync(space, cancel).ConfigureAwait(false);
        return await space.ApplyAsync(new SpaceMessages.Write(SpacePayloads.Seal), cancel).ConfigureAwait(false);
    }

    /// <summary>Warns if a change of the members has left a space with rules without a sealer. For other objects, it does nothing.</summary>
    /// <param name="handle">The private object.</param>
    /// <param name="warn">Receives the warning. With null, it goes to the app.</param>
    /// <param name="leaving">The key id of a person who has asked to be removed, or null.</param>
    public static async Task WarnIfSealerIsGoneAsync(ObjectHandle handle, Action<string>? warn, string? leaving = null)
    {
        if (await handle.FindSealerAsync().ConfigureAwait(false) is not { } sealer) return;
        if (sealer.MayWrite && sealer.Person.ToString() != leaving) return;
        (warn ?? handle.Host.Runtime.Warn)(SealerIsGone(sealer.Device.ToString(), handle.Root));
    }

    /// <summary>Returns the warning about a sealer that was removed or revoked, or may only read.</summary>
    public static string SealerIsGone(string sealer, ContentHash space) =>
        $"the device {sealer} was the sealer of the space {space}. Nothing becomes final now: {MessageHints.AppointSealer}";

    /// <summary>Returns a warning about contradicting seals in a space with rules, with instructions for the user.</summary>
    public static string Contradiction(string sealer, IReadOnlyList<ContentHash> seals) =>
        $"seals were written on branches that do not know of each other ({string.Join(", ", seals)}): what only one of them made final is not final. "
        + $"The sealer {sealer} was restored from a backup or runs on two machines, or two sealers were appointed at the same time. "
        + $"Its next seal ends the contradiction. If this happens again, stop one of the machines, or {MessageHints.AppointSealer}.";

    /// <summary>Waits until the space has the entries of the connected peers.</summary>
    public static Task CatchUpAsync(ObjectHandle space, CancellationToken cancel) =>
        space.Host.Scope.RunAsync(stop => space.Host.Notes.CatchUpAsync(space.Root, stop), cancel);

    private static async Task<bool> HasRulesAsync(ObjectHandle handle, CancellationToken cancel) =>
        (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId == RuledSpaceType.Id;

    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(5);
}

using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Lets one device bring back a generation that the restored server lacks. Source: docs/protocol/generations.md#after-a-restore.</summary>
/// <remarks>
/// The device may sync the returning object, but gets no response until that object has replaced the old one.
/// So it reports its writes as saved only when the app's own code can read them.
/// </remarks>
internal sealed class GenerationReturn(LoginSocket socket, ILoginHost host)
{
    /// <summary>Begins to take back a copy that is ahead. Call it from queued work, for a user with access.</summary>
    /// <returns>The collection to answer with, or null if the answer follows after the upload. The copy is still ahead if it is not taken back.</returns>
    public async Task<ServedCollection?> BeginAsync(AccessDecision decision, ServedName type, ServedCollection found)
    {
        var (name, number) = (decision.Request.Name, decision.Request.Copy!.Generation);
        var record = await socket.Questions.AskForRecordAsync(name, number).On(socket.Loop);
        if (record is null)
        {
            host.Recovery.Warn($"a device claims to have a newer generation of '{name}', but has no proof", socket.Link.UserId);
            return found;
        }

        // The generation can have begun on this store while the device delayed its reply.
        found = await host.FindAsync(name).On(socket.Loop);
        if (found.Generation.FateOf(number) != CopyFate.Ahead) return found;

        host.Recovery.Start($"a device has a newer generation of '{name}'", DateTimeOffset.FromUnixTimeMilliseconds(record.Time));
        if (!MayErase(name, record.State)) return found;
        ServedCollection? returning = null;
        await host.WithStepsAsync(async steps =>
        {
            if (record.State.Origin > found.Generation.Origin) await steps.RepeatDeletionAsync(name, record.State.Origin).ConfigureAwait(false);
            found = await steps.FindAsync(name).ConfigureAwait(false);
            if (found.Generation.FateOf(number) != CopyFate.Ahead || found.Generation.Origin != record.State.Origin) return;
            // A name that was only used again has no copied items to wait for.
            if (number == record.State.Origin) found = await steps.OpenAsync(name, mayReuse: true).ConfigureAwait(false);
            else returning = await steps.Returning.BeginAsync(name, record).ConfigureAwait(false);
        }).On(socket.Loop);
        if (returning is null)
        {
            if (found.Generation.FateOf(number) == CopyFate.Current) ReportReturned(name);
            return found;
        }
        await AllowUploadAsync(decision, type, returning, record, found.Generation).On(socket.Loop);
        return null;
    }

    // Taking a generation back repeats the deletion and the forgetting that have begun it.
    private bool MayErase(string name, NameGeneration returning)
    {
        List<Decision> erasures = [new(DecisionKind.Deletion, GenerationStore.HashOf(name), returning.Origin)];
        if (returning.Number > returning.Origin) erasures.Add(Decision.Of(name, returning));
        if (!erasures.Exists(host.Recovery.Erasures.IsDiscarded)) return host.Recovery.Erasures.Hold(erasures).Count == 0;
        socket.CatchUp.Skip(name);
        return false;
    }

    private async Task AllowUploadAsync(AccessDecision decision, ServedName type, ServedCollection returning, GenerationHistory record, NameGeneration old)
    {
        var (name, id) = (decision.Request.Name, returning.Id!.Value);
        bool isWatched = IsUploading(name, id);
        if (host.IsShared) new LoginRecords(host.Journal).SetChecked(id, type.IsChecked);
        var shown = socket.ShownReceipts.Take(name);
        if (type.IsChecked) await socket.Receipts.OpenAsync(name, id, shown).On(socket.Loop);
        // The response after the upload needs the receipts again.
        foreach (var receipt in shown) socket.ShownReceipts.Add(receipt);
        // The device announces its heads during the upload, and may have no reason to repeat them. The recovery's end waits for them.
        socket.Progress.SetOpen(name, id);
        // The collection is recorded with the server's old generation. When the name gets the returning one, the session answers the request again.
        socket.Collections.Set([new(decision.Request, new(name, decision.Allowed, type.Kind, [id, returning.Permissions!.Value]), decision.Allowed, old)]);
        if (!isWatched) socket.CatchUp.WaitFor(AdoptAfterUploadAsync(name, id, record, old));
    }

    private async Task AdoptAfterUploadAsync(string name, ContentHash id, GenerationHistory record, NameGeneration old)
    {
        try
        {
            for (int polls = 1; !host.Journal.Contains(id, record.LastCopied ?? id); polls++)
            {
                if (polls > PatientPolls && HasNothingToSend(id))
                {
                    socket.CatchUp.Skip(name);
                    throw HhsException.Invalid(Incomplete);
                }
                await host.DelayAsync(PollStep * Math.Min(polls, PollStepsMax)).On(socket.Loop);
                if (!IsUploading(name, id)) return;
            }
            new ReturnedPermissions(host).Add(name, record.State.Number);
            await host.WithStepsAsync(steps => steps.AdoptAsync(name, record)).On(socket.Loop);
            if (new GenerationStore(host.Journal).Read(name).Number == record.State.Number) ReportReturned(name);
            if (old.Number < record.CompleteFrom) host.Recovery.Report(RecoveryFindingKind.Other, name, Uncertain);
            socket.Session.OnReplaced(name);
        }
        catch (Exception failure)
        {
            _ = socket.Session.EnqueueAsync(name, () => socket.Session.ReportFailureAsync(name, failure));
        }
    }

    private bool IsUploading(string name, ContentHash id) => socket.Collections.ByName.GetValueOrDefault(name)?.Response.Objects.Contains(id) == true;

    // The restore can have interrupted the device's own download of the generation. A device without any entry announces no heads.
    private bool HasNothingToSend(ContentHash id) => socket.Progress.HeadsOf(id)?.All(head => host.Journal.Contains(id, head)) ?? true;

    private void ReportReturned(string name) =>
        host.Recovery.Report(RecoveryFindingKind.CollectionReturned, name, "A device has brought back a newer generation of the collection.");

    private const int PollStepsMax = 100;
    private const int PatientPolls = 60;   // They take 18 seconds, and a device reports a stall after 30.
    private const string Incomplete = "the server was restored from a backup, and waits for a device that has all of this collection: your data stays here";
    private const string Uncertain = "The history was forgotten too often, or had too many writers, to tell which writes the returned generation includes. "
        + "Writes that were made offline before the restore, and were saved after it, may be missing.";
    private static readonly TimeSpan PollStep = TimeSpan.FromMilliseconds(10);
}

using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Sends one device the responses of its <see cref="CollectionOpener"/>, and tells it first whether to erase or move its copies.</summary>
/// <remarks>All work runs in the device's request queue. Source: docs/protocol/login.md#opening.</remarks>
internal sealed class OpenResponder(LoginSocket socket, ILoginHost host)
{
    private readonly GenerationStore _generations = new(host.Journal);
    private readonly HashSet<string> _sentSchemas = new(StringComparer.Ordinal);

    /// <summary>Tells the device to erase its copy if the collection was deleted. Returns the request that describes the device afterwards.</summary>
    /// <remarks>Call it before the access callback, which may well throw for a collection that the app no longer knows.</remarks>
    public async Task<LoginMessage.Open> ReportDeletionAsync(LoginMessage.Open request, NameGeneration? prefetched)
    {
        if (request.Copy is null) return request;
        if (!OpeningRules.IsCopyDeleted(request.Copy.Generation, prefetched ?? _generations.Read(request.Name))) return request;
        await socket.LostWrites.CollectAsync(request, Access.None, isErasing: true).On(socket.Loop);
        await socket.Decisions.SendFarewellAsync(new LoginMessage.Gone(request.Name, Deleted)).On(socket.Loop);
        return request with { Copy = null };
    }

    /// <summary>Sends the messages that precede a response, and returns the collection as it is open afterwards.</summary>
    public async Task<OpenCollection> PrepareAsync(OpenCollection open, ServedName? type)
    {
        var (request, name, generation) = (open.Request, open.Request.Name, open.Generation.Number);
        var id = open.Response.Objects is [var first, ..] ? first : (ContentHash?)null;
        if (id is null && open.IsWaiting) return Wait(open);
        await socket.LostWrites.CollectAsync(request, open.Allowed, isErasing: WhyErase(open) is not null).On(socket.Loop);
        if (id is not null) await OpenReceiptsAsync(name, id.Value, type!.IsChecked).On(socket.Loop);
        if (id is not null) await SendSchemaAsync(type!).On(socket.Loop);
        if (id is null) await socket.LostAccess.ReportAsync(request).On(socket.Loop);
        else await socket.LostAccess.CancelAsync(name).On(socket.Loop);
        if (type is not null && WhyErase(open) is { } why)
        {
            // A recovery may have begun while the device listed its writes. The device may then have the only copy of saved ones.
            if (why == AccessLost && host.Recovery.Policy.HoldsAccessChanges) return Wait(open);
            request = request with { Copy = null };
            await socket.Decisions.SendFarewellAsync(new LoginMessage.Gone(name, why)).On(socket.Loop);
        }
        if (id is not null && generation != (request.Copy?.Generation ?? 0)) await SendMoveAsync(request, open.Generation, id.Value).On(socket.Loop);

        // The request is answered again after each change, so it must describe the copy that the device now downloads.
        if (id is not null && request.Copy is null) request = request with { Copy = new(generation, HasGrant: false, []) };
        socket.Progress.SetOpen(name, id);
        return open with { Request = request };
    }

    /// <summary>Lets the device sync prepared collections, and sends their responses together.</summary>
    public async Task OpenAsync(List<OpenCollection> collections)
    {
        socket.Collections.Set(collections);
        if (collections.Exists(open => ResponseTo(open) is LoginMessage.Opened { IsGrantUnknown: true }))
            host.Recovery.Warn("a device claims a right to write that the store does not know", socket.Link.UserId);
        await socket.Link.SendAsync([.. collections.Select(ResponseTo), .. SizesOf(collections)]).On(socket.Loop);
        foreach (var open in collections)
        {
            if (open is { IsWaiting: true, Response.Access: Access.None }) socket.Upload.Start(open.Request);
            if (open.Response.Access == Access.Write) await socket.Checks.RepeatFailureAsync(open.Request.Name).On(socket.Loop);
        }
    }

    private OpenCollection Wait(OpenCollection open)
    {
        socket.Progress.SetOpen(open.Request.Name, null);
        return open with { IsWaiting = true };
    }

    // A device without access may still hold a grant. If the server knew of that grant, it would have answered with Retired instead.
    // IsGrantUnknown tells the device so. It is set whether or not the collection exists, because that must stay secret.
    private LoginMessage ResponseTo(OpenCollection open) => open switch
    {
        { IsWaiting: true } => new LoginMessage.Trouble(open.Request.Name, RecoveryTrouble.Access),
        { Response.Access: Access.None, Request.Copy.HasGrant: true } when host.RegistrationOf(open.Request.Name) is not null =>
            open.Response with { IsGrantUnknown = true },
        _ => open.Response,
    };

    private static IEnumerable<LoginMessage> SizesOf(List<OpenCollection> collections) => collections
        .Where(open => open.EntryCount >= LoginMessage.Size.EntryCountMin)
        .Select(open => new LoginMessage.Size(open.Request.Name, open.EntryCount));

    private Task SendSchemaAsync(ServedName type)
    {
        string name = type.IsFamily ? $"{type.Name}/" : type.Name;
        if (!socket.Link.WantsSchemas || type.Schema is null || !_sentSchemas.Add(name)) return Task.CompletedTask;
        return socket.Link.SendAsync(new LoginMessage.Schema(name, type.Schema.Value) { AllowsSharedEntries = type.AllowsSharedEntries });
    }

    private string? WhyErase(OpenCollection open) =>
        OpeningRules.FindEraseReason(open.Allowed, host.Options.WipeOnLostAccess, open.Request.Copy?.Generation, open.Generation) switch
        {
            EraseReason.AccessLost => AccessLost,
            EraseReason.Deleted => Deleted,
            _ => null,
        };

    private async Task SendMoveAsync(LoginMessage.Open request, NameGeneration generation, ContentHash id)
    {
        var (name, copy) = (request.Name, request.Copy);
        var writers = request.WritersOf(socket.Link.PublicKey!);
        var heads = copy is null ? Position.Empty : _generations.LastEntriesOf(name, copy.Generation, writers);
        await socket.Link.SendAsync(new LoginMessage.Moved(name, generation.Number, id, heads) { From = copy?.Generation }).On(socket.Loop);
        if (copy is not null && FindLastWrite(name, copy.Generation, writers) is { } last) await socket.Link.SendAsync(last).On(socket.Loop);
        var now = host.Time.GetUtcNow();
        var record = ReturningGenerations.RecordOf(host.Journal, name, generation, now, host.Recovery.Policy.MayLackSavedWrites(now));
        await socket.Link.SendAsync(new LoginMessage.GenerationRecord(name, new TokenCipher(host.TokenKey).Encrypt(name, record))).On(socket.Loop);
    }

    // A lost generation can have replays of the writes that this store has copied from an earlier one.
    private LoginMessage.LastWrite? FindLastWrite(string name, long generation, KeyId[] writers)
    {
        var earlier = new FormerGenerations(host.Journal).IsLostBranch(name, generation) ? _generations.LastEntriesBefore(name, generation, writers) : null;
        if (earlier is var (number, entries) && _generations.LastTimeOf(name, number, writers) is { } latest)
            return new(name, latest) { OtherBranch = entries };
        return _generations.LastTimeOf(name, generation, writers) is { } time ? new(name, time) : null;
    }

    // The object must know of the device's receipts before an entry arrives.
    private async Task OpenReceiptsAsync(string name, ContentHash id, bool isChecked)
    {
        var shown = socket.ShownReceipts.Take(name);
        if (isChecked) await socket.Receipts.OpenAsync(name, id, shown).On(socket.Loop);
    }

    public const string Deleted = "it was deleted", AccessLost = "you no longer have access to it";
}

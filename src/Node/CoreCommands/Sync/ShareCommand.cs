using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Protocols;
using QRCoder;

namespace Hhs.Node;

/// <c>hhs share OBJECT</c>: prints an invitation as a link, a QR code or words.
internal static class ShareCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var peer = Options.Repeated("--peer", "KEYID@ws://HOST:PORT",
            "Address of a peer that has the object; repeat for more. Default: where this node listens, and the relay of a group");
        var tracker = Options.Repeated("--tracker", "[KEYID@]ws://HOST:PORT", "A tracker that knows peers; repeat for more");
        var words = new Option<bool>("--words") { Description = "Also print it as words, to be read aloud and typed" };
        var noQr = new Option<bool>("--no-qr") { Description = "Leave out the QR code" };
        var command = new Command("share", "Print an invitation to an object, for 'hhs join'") { target, peer, tracker, words, noQr };
        var accessOptions = new AccessInvitationOptions(command);
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            bool shouldSend = accessOptions.IsRequested(parsed) && parsed.GetValue(peer) is { Length: > 0 } && context.HasStore;
            var contact = accessOptions.IsRequested(parsed) && ObjectCommand.IsGroup(context, parsed.GetValue(target)!)
                ? await SealerContact.StartAsync(context, parsed.GetValue(target)!, parsed.GetValue(peer)!, cancel)
                : null;
            await using var node = contact?.Node ?? await (shouldSend ? context.StartAsync(WithoutConnections(context.Settings)) : context.OpenOfflineAsync());
            var handle = await node.OpenAsync(new ObjectNames(node.Journal).Resolve(parsed.GetValue(target)!));
            DamageCheck.Warn(context.Report, node.Journal, handle.Id);
            var givenTrackers = parsed.GetValue(tracker)!;
            var status = await handle.StatusAsync();
            var access = accessOptions.Read(parsed, status.IsPrivate);
            var trackers = (givenTrackers.Length > 0 ? givenTrackers : context.Settings.Trackers.Select(t => t.ToString()))
                .Select(Invitations.ParseTracker).ToList();
            bool isPart = status.Part is not null;
            IReadOnlyList<PeerAddress> peers = Peers.Parse(parsed.GetValue(peer)!);
            if (peers.Count == 0 && status.IsGroup) peers = await GroupInvitations.DefaultPeersAsync(node, handle, OwnAddresses(node, context), cancel);
            if (peers.Count == 0 && !isPart) peers = OwnAddresses(node, context);
            if (isPart && peers.Count + trackers.Count == 0)
            {
                throw new CommandException(ExitCode.Refused,
                    "this is a partial copy, and peers cannot download it from this node: give the --peer KEYID@ws://HOST:PORT that it came from");
            }
            // An invitation needs no address if guests can find this node by its key on the local network.
            // That fails if local discovery is turned off, by HHS_LAN or in the running node.
            bool canUseLan = !LanSwitch.IsOff && (CommandIo.Current is null || context.Settings.Lan);
            if (peers.Count + trackers.Count == 0 && !canUseLan)
                throw CommandException.BadInput("the invitation would have no address: first start 'hhs serve --listen ws://HOST:PORT' in another terminal, "
                    + "or 'hhs serve --lan' for people on this network. Or give a --peer KEYID@ws://HOST:PORT or a --tracker");
            byte[] bytes = Invitations.Encode(handle.Id, status.IsGroup ? GroupType.Id : handle.TypeId, node.KeyId, peers, trackers, access?.Key);
            await handle.Host.ShareAsync(handle.Id, cancel);
            PeerAddress[] others = shouldSend || contact is not null ? [.. peers.Where(one => one.KeyId != node.KeyId.Hash)] : [];
            bool? isSent = null;
            if (contact is not null) isSent = await GroupInvitations.OpenAsync(context, contact, access!, others, parsed.GetValue(target)!, cancel);
            else if (access is not null) await access.OpenAsync(handle);
            if (contact is null && others.Length > 0)
                isSent = await AccessInvitationDelivery.SendAsync(context, node, handle, others, parsed.GetValue(target)!, cancel);
            foreach (var error in await node.Peers.BlindRelayErrorsAsync()) context.Report.Warn(Report.Visible($"{error}"));
            Show(context.Report, bytes, peers, peers.Count + trackers.Count == 0, parsed.GetValue(words), !parsed.GetValue(noQr),
                access?.Note ?? (status.IsPrivate ? AccessInvitationOptions.NoAccessNote : UnencryptedNote), isSent);
            return ExitCode.Ok;
        });
        return command;
    }

    // Returns settings under which the node makes no connections by itself. The command then connects it only to the peers in the invitation.
    private static HhsSettings WithoutConnections(HhsSettings settings) => settings with { Listen = [], Peers = [], Trackers = [], Lan = false };

    // Returns this node's addresses, for an invitation. If the node is not listening, it uses the configured addresses.
    // An address with port 0 is skipped, because its real port is unknown until the node listens.
    private static IReadOnlyList<PeerAddress> OwnAddresses(HhsNode node, CommandContext context)
    {
        var listening = node.Peers.Listening.Count > 0 ? node.Peers.Listening : context.Settings.Listen;
        var addresses = DialableAddresses.ForInvitation(listening, context.Settings.Announce, context.Settings.Tls,
            [.. node.Peers.Doors.Select(door => door.Endpoint)]);
        return [.. addresses.Select(address => new PeerAddress(node.KeyId.Hash, address))];
    }

    private static void Show(Report report, byte[] bytes, IReadOnlyList<PeerAddress> peers, bool isForLan, bool asWords, bool asQr,
        string accessNote, bool? isSent)
    {
        string link = InvitationUri.Write(bytes);
        var words = InvitationWords.Write(bytes);
        string hint = string.Join(' ', words.Take(InvitationWords.HintWords));
        report.Write(
            () => new JsonObject { ["invitation"] = link, ["words"] = asWords ? string.Join(' ', words) : null, ["begins"] = hint, ["sent"] = isSent },
            () => string.Join('\n', [link, .. asWords ? words.Chunk(WordsPerLine).Select(line => string.Join(' ', line)) : []]));
        // Hints go to standard error, so that a terminal shows them and a pipe receives only the invitation.
        if (!report.Json) Report.IgnoreIoErrors(() => Console.Error.WriteLine(string.Join('\n', Hints())));

        IEnumerable<string> Hints()
        {
            if (asQr) yield return QrCode(link);
            yield return $"It begins with the words: {hint}. 'hhs join' shows them, too, so you can compare. Joining needs the whole invitation.";
            yield return accessNote;
            if (isSent == true) yield return "A peer that it names has the object as it is now, so this device can go offline.";
            if (isForLan)
                yield return "It names no address: it is for people on the same network, while 'hhs serve' runs here. "
                    + "For others, run 'hhs serve --via' with a relay's address, and share again.";
            if (peers.Count > 0 && peers.All(p => p.Endpoint.IsLoopback))
                yield return "Its addresses work on this machine only. For other machines, serve with --listen ws://0.0.0.0:PORT, or give --peer.";
        }
    }

    private static string QrCode(string link)
    {
        using var data = QRCodeGenerator.GenerateQrCode(link, QRCodeGenerator.ECCLevel.L);
        using var code = new AsciiQRCode(data);
        return code.GetGraphicSmall(drawQuietZones: true);
    }

    private const int WordsPerLine = 8;
    private const string UnencryptedNote = "Anybody who sees it can download the object with all its history, and learns the key ids and addresses in it. "
        + "It cannot be revoked.";
}

using System.Runtime.CompilerServices;
using Hhs.Peer;
using Hhs.Peer.Sessions;

// These types have moved to Hhs.Loop. The forwards keep programs working that were compiled against earlier releases.
[assembly: TypeForwardedTo(typeof(DownloadProgress))]
[assembly: TypeForwardedTo(typeof(PeerState))]
[assembly: TypeForwardedTo(typeof(RejectedWritesConverter))]
[assembly: TypeForwardedTo(typeof(StoreSyncState))]
[assembly: TypeForwardedTo(typeof(SyncState))]
[assembly: TypeForwardedTo(typeof(SyncStatus))]

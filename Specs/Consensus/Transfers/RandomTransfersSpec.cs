using System.Collections.Concurrent;
using System.Globalization;

namespace ActorUdp.Specs.Consensus.Transfers;

/// <summary>
/// Mixes requests, streams and snapshots with outages, restarts, failing and blocking callbacks, and a small disk. The seed draws
/// the plan, but not the timing. <c>ACTORUDP_TRANSFER_SEEDS</c> sets the number of seeds.
/// </summary>
public sealed class RandomTransfersSpec
{
    private enum Fault
    {
        ShortOutage,
        LongOutage,
        ReceiverRestarts,
        SenderIsKilled,
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_transfer_ends_with_a_true_result_and_nothing_useless_stays()
    {
        var seeds = int.Parse(
            Environment.GetEnvironmentVariable("ACTORUDP_TRANSFER_SEEDS") ?? "12", CultureInfo.InvariantCulture);
        var failures = new ConcurrentQueue<string>();

        await Parallel.ForAsync(
            (int)SpecSeed.Value,
            (int)SpecSeed.Value + seeds,
            new ParallelOptions { MaxDegreeOfParallelism = 6 },
            async (seed, _) =>
            {
                await using var run = new Run(seed);
                if (await Record.ExceptionAsync(run.CheckAsync) is { } failure)
                    failures.Enqueue($"seed {seed}: {failure.Message}\n{run}");
            });

        Assert.True(failures.IsEmpty, string.Join("\n\n", failures));
    }

    private sealed class Run : IAsyncDisposable
    {
        private const string Settings = "stream-rate-limit = 8000000";

        private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(500);

        private readonly Random _random;
        private readonly SkippingTime _time = new() { SkipsDate = true };
        private readonly TempFolder _source = new();
        private readonly ManualResetEventSlim _gate = new();
        private readonly ConcurrentDictionary<int, byte[]> _installed = [];
        private readonly ConcurrentQueue<SendResult> _answers = [];
        private readonly long _disk;
        private readonly DrawnTransfer[] _transfers;
        private readonly Fault[] _faults;
        private readonly TransferNode _receiver;
        private readonly List<TransferNode> _senders = [];
        private int _lastAnswer;

        public Run(int seed)
        {
            _random = new Random(seed);
            _disk = _random.Next(2) == 0 ? 1L << 40 : _random.Next(400_000, 1_500_000);
            _transfers = [.. Enumerable.Range(1, _random.Next(2, 9)).Select(number =>
                new DrawnTransfer(number, _random, _source) { Gate = _gate })];
            _faults = _random.GetItems(Enum.GetValues<Fault>(), _random.Next(4));
            _receiver = new TransferNode(_time, _disk) { Installing = Install };
            _receiver.Passing = (name, place) => _transfers.Single(transfer => transfer.Name == name).Pass(place);
            _receiver.Udp.Register(
                "work", (in ReceivedPayload request) => _answers.Enqueue(request.ReplyTo!.TrySend(request.Payload)));
            StartSender();
        }

        private TransferNode Sender => _senders[^1];

        private bool MayGiveUp => _faults.Any(fault => fault is Fault.LongOutage or Fault.SenderIsKilled);

        public async Task CheckAsync()
        {
            var sent = Array.ConvertAll(_transfers, transfer => transfer.SendAsync(Sender, _receiver));
            foreach (var fault in _faults)
            {
                await RequestAsync(_random.Next(1, 30));
                await CauseAsync(fault);
            }
            await RequestAsync(5);
            if (_transfers.Any(transfer => transfer.Blocks) && !_gate.IsSet)
                await OutlastTimeoutsAsync();
            _gate.Set();
            var results = await EndOf(Task.WhenAll(sent));
            foreach (var (transfer, result) in _transfers.Zip(results))
                await CheckAsync(transfer, result);

            // What has failed is sent again, and may continue a part.
            var again = _transfers
                .Where((_, i) => results[i].Status is not ("Stored" or "Delivered") && !_transfers[i].IsProduced)
                .ToArray();
            Array.ForEach(again, transfer => transfer.Mischief = Mischief.None);
            results = await EndOf(Task.WhenAll(again.Select(transfer => transfer.SendAsync(Sender, _receiver))));
            foreach (var (transfer, result) in again.Zip(results))
                await CheckAsync(transfer, result);
            Assert.All(_answers, answer => Assert.Equal(SendResult.Accepted, answer));
            await CheckDiskAsync(again.Where((_, i) => results[i].Status == "Unreachable").Any());
        }

        public override string ToString() =>
            $"disk: {_disk}; faults: {string.Join(", ", _faults)}\n{string.Join<DrawnTransfer>('\n', _transfers)}\n"
            + $"parts: {string.Join(' ', _receiver.Parts)}";

        public async ValueTask DisposeAsync()
        {
            _gate.Set();
            foreach (var node in _senders.Append(_receiver))
                await node.DisposeAsync();
            _source.Dispose();
            _gate.Dispose();
        }

        private void StartSender()
        {
            _senders.Add(new TransferNode(_time, settings: Settings));
            Sender.Udp.Register("answers", (in ReceivedPayload answer) => Volatile.Write(ref _lastAnswer, answer.Payload[0]));
        }

        private void Install(ReceivedSnapshot snapshot)
        {
            var transfer = _transfers[snapshot.Snapshot.Shard - 1];
            if (transfer.Mischief == Mischief.EngineThrows)
                throw new DirectoryNotFoundException(transfer.Secret);
            transfer.Pass(Mischief.EngineBlocks);
            _installed[transfer.Number] = [.. snapshot.Files.SelectMany(File.ReadAllBytes)];
        }

        // A request may be refused. The answer to one that has arrived may not.
        private async Task RequestAsync(int count, TimeSpan skip = default)
        {
            var requests = Sender.Udp.Open(_receiver.Address, ChannelKind.Ordinary, "work", "answers");
            for (var i = 0; i < count; i++)
            {
                requests.TrySend([1]);
                _time.Skip(skip);
                await Task.Delay(4);
            }
        }

        // Each second only passes when both nodes have had their turn. So a busy machine doesn't look like an outage.
        private async Task OutlastTimeoutsAsync()
        {
            var requests = Sender.Udp.Open(_receiver.Address, ChannelKind.Bulk, "work", "answers");
            for (byte second = 2; second < _receiver.Udp.Settings.IdleTimeout.TotalSeconds + 10; second++)
            {
                _time.Skip(TimeSpan.FromSeconds(1));
                await Eventually.Holds(() => Volatile.Read(ref _lastAnswer) == second || Ask(), () => "a request has no answer");

                bool Ask()
                {
                    requests.TrySend([second]);
                    return false;
                }
            }
        }

        private async Task CauseAsync(Fault fault)
        {
            switch (fault)
            {
                case Fault.ShortOutage or Fault.LongOutage:
                    var cut = _random.Next(1, 4);
                    Sender.IsCut = (cut & 1) != 0;
                    _receiver.IsCut = (cut & 2) != 0;
                    await RequestAsync(fault == Fault.LongOutage ? 90 : _random.Next(1, 16), _step);
                    Sender.IsCut = false;
                    _receiver.IsCut = false;
                    break;
                case Fault.ReceiverRestarts:
                    // It waits for an engine or a store that blocks.
                    _gate.Set();
                    await _receiver.RestartAsync();
                    break;
                default:
                    Sender.IsCut = true;
                    await Sender.System.Terminate();
                    StartSender();
                    break;
            }
        }

        // The transfers of a sender that is gone keep their space until the receiver notices that.
        private async Task<T> EndOf<T>(Task<T> transfers)
        {
            await Until(() => transfers.IsCompleted, MayGiveUp ? _step : TimeSpan.FromMilliseconds(20), "a transfer hangs");
            return await transfers;
        }

        private Task Until(Func<bool> condition, TimeSpan skip, string problem) => Eventually.Holds(
            () =>
            {
                _time.Skip(skip);
                return condition();
            },
            () => problem);

        private async Task CheckAsync(DrawnTransfer transfer, (string Status, string Text) result)
        {
            var isTrue = result switch
            {
                ("Stored", _) =>
                    File.ReadAllBytes(Path.Combine(_receiver.Inbox, transfer.Name)).AsSpan().SequenceEqual(transfer.Content),
                ("Delivered", _) => _installed[transfer.Number].AsSpan().SequenceEqual(transfer.Content),
                ("Unreachable", _) => MayGiveUp,
                ("Refused", "the receiver has no space left") => MayNotFit(transfer),
                ("Refused", var text) when text.Contains("engine has failed", StringComparison.Ordinal) =>
                    transfer.Mischief == Mischief.EngineThrows && !text.Contains(transfer.Secret, StringComparison.Ordinal),
                ("ContentFailed", var text) when text == transfer.Secret => transfer.Mischief == Mischief.ProducerThrows,
                ("ContentFailed", var text) =>
                    transfer.IsProduced && _faults.Length > 0 && text.Contains("read twice", StringComparison.Ordinal),
                _ => false,
            };
            Assert.True(isTrue, $"{transfer} ended with {result}");
            if (result.Text.Contains("engine has failed", StringComparison.Ordinal))
                await _receiver.Logs(transfer.Secret);
            if (result.Text == transfer.Secret && _senders.Count == 1)
                await Sender.Logs(transfer.Secret);
        }

        // Content of a known length only fails if it doesn't fit beside the complete files.
        private bool MayNotFit(DrawnTransfer transfer)
        {
            var others = _transfers.Where(other => other != transfer && other.IsSnapshot == transfer.IsSnapshot);
            var taken = others
                .Where(other => transfer.IsProduced || File.Exists(Path.Combine(_receiver.Inbox, other.Name)))
                .Sum(other => other.Space);
            return transfer.Space + taken > _disk;
        }

        private async Task CheckDiskAsync(bool mayBeContinued)
        {
            var began = _time.GetUtcNow();
            await Until(() => _receiver.Parts.All(MayStay), TimeSpan.FromSeconds(2), "a useless part stays");
            Assert.True(_time.GetUtcNow() - began < TimeSpan.FromMinutes(10), "a useless part only went because of its age");
            await Until(() => _receiver.Parts.Length == 0, TimeSpan.FromHours(12), "a part stays for ever");

            // After a restart, the receiver doesn't know that a part can't be continued.
            bool MayStay(string part)
            {
                var transfer = _transfers[int.Parse(part.Split('.', '-')[1], CultureInfo.InvariantCulture) - 1];
                var isStored = File.Exists(Path.Combine(_receiver.Inbox, transfer.Name));
                return !isStored && (transfer.IsProduced ? _faults.Contains(Fault.ReceiverRestarts) : mayBeContinued);
            }
        }
    }
}

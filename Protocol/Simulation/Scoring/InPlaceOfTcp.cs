namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// Runs a drawn path twice: with the trial's senders, and with TCP in their place. The neighbours are TCP both times.
/// </summary>
internal static class InPlaceOfTcp
{
    public static Target[] Targets { get; } = [Figure.Failed.Mean(most: 7.5), Figure.Share.Median(0.8, 1.25)];

    public static void Play(Trial trial, Func<Trial, DrawnPath> draw)
    {
        var path = draw(trial);

        // TCP against itself shows what chance does. So its two runs must differ.
        if (trial.IsTcp)
            path.Stagger += 0.013;
        var ours = path.Play();
        var tcp = draw(trial.WithTcp()).Play();
        var harms = ours.Neighbours < tcp.Neighbours / 2;
        var starves = ours.Senders < tcp.Senders / 2;
        var isUneven = ours.Evenness < tcp.Evenness / 4;
        var fails = harms || starves || isUneven;
        trial.Figures.AddRange(
            (Figure.Share, ours.Senders / tcp.Senders),
            (Figure.TcpShare, (ours.Neighbours + double.Epsilon) / (tcp.Neighbours + double.Epsilon)),
            (Figure.Harm, Percent(harms)),
            (Figure.Starved, Percent(starves)),
            (Figure.Uneven, Percent(isUneven)),
            (Figure.Failed, Percent(fails)));
        if (fails)
            trial.Remark = $"seed {trial.Seed} fails ({path}): {ours}; with TCP in their place: {tcp}";
    }

    private static double Percent(bool happened) => happened ? 100 : 0;
}
